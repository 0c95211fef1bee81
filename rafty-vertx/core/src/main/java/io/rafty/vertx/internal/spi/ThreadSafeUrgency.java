package io.rafty.vertx.internal.spi;

/**
 * Marks a built-in state machine whose {@code isUrgent} reads no state, so that any thread may call it. A flood of
 * ordinary commands then cannot crowd out urgent commands, even if they come from the same thread.
 */
public interface ThreadSafeUrgency {
}
