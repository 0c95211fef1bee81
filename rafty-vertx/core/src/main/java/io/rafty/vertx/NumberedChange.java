package io.rafty.vertx;

/**
 * An event that a command has emitted: see {@link ReplicatedMachine#changes}.
 *
 * @param number the sequence number of the event in its state machine. It starts at 1, and is the same on all
 *               servers. The numbers of a service have no gaps, except after a restore or a recovery
 */
public record NumberedChange<E>(long number, E event) {
}
