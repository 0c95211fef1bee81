package io.rafty.vertx.internal.util;

/**
 * Marks a log, snapshot store, peer or provider of this library. A node calls these directly, and wraps all other
 * implementations in runtime checks.
 */
public interface BuiltInMarker {
}
