package io.rafty.vertx.node.repair;

import io.rafty.vertx.Configuration;

/**
 * A running server has the permit to set its data aside. It got that first, so that a refusal does not cost its vote.
 *
 * @param members     those of the cluster to join
 * @param stateIsKept true if the newest snapshot has the whole state, so that a database need not be copied again
 */
public record ApprovedRepair(RepairReason bad, Configuration members, boolean stateIsKept) {
}
