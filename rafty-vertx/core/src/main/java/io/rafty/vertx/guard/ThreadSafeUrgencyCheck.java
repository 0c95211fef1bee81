package io.rafty.vertx.guard;

/**
 * Marks a state machine of this library whose {@code isUrgent} reads no state, so that any thread may call it. A flood
 * of its other commands then takes no room from the urgent ones, even on the same thread.
 */
public interface ThreadSafeUrgencyCheck {
}
