package io.rafty.vertx.guard;

/**
 * Marks a log, snapshot store, peer or provider of this library. A node calls it directly, and checks all others while
 * it runs.
 */
public interface BuiltInComponent {
}
