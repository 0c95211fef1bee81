package io.rafty.vertx;

/**
 * An event that a command has emitted: see {@link ReplicatedMachine#changes}.
 *
 * @param number counts the events of a state machine from 1, without gaps, and is the same on all servers
 */
public record NumberedChange<E>(long number, E event) {
}
