package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.Configuration;

/**
 * The leader's permission for a running server to quarantine its data. The server gets the permission before it stops,
 * so that a rejection does not take a voter out of service.
 *
 * @param members the members of the cluster to rejoin
 * @param stateIsKept true if the newest snapshot has the whole state, so that a database need not be copied again
 */
public record ApprovedRepair(RepairReason bad, Configuration members, boolean stateIsKept) {
}
