package io.rafty.vertx.message;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.StateMachine;
import java.util.List;
import java.util.Objects;

/**
 * A server announces itself: a new server wants to join a cluster, or found one with other new servers; a member
 * reports its new address, asks whether it still is one, or wants to leave.
 *
 * @param clusterId  the server's cluster, or {@link Configuration#NO_CLUSTER} if it is new
 * @param server     the server's id and incarnation
 * @param address    the address at which other servers reach it
 * @param peers      the sorted addresses that a new server was configured with, including its own: only servers with
 *                   the same addresses found a cluster together
 * @param priority   as {@link RaftOptions#getPriority()}
 * @param witness    as {@link RaftOptions#isWitness()}
 * @param process    a random number for each start of the server. If two running processes have the same incarnation,
 *                   one uses a copy of the other's data folder
 * @param neverVoted true if the server has never had a vote, as far as its log shows, and does not know that its
 *                   admission was committed. If it was not, the server may be admitted again
 * @param application as {@link StateMachine#application()}
 * @param leaving    true if the server asks to be removed. The leader answers once that is committed
 * @param zone       as {@link RaftOptions#getZone()}
 * @param readReplica as {@link RaftOptions#isReadReplica()}
 */
public record JoinRequest(String clusterId, ServerId server, String address, List<String> peers, int priority,
                          boolean witness, long process, boolean neverVoted, String application, boolean leaving,
                          String zone, boolean readReplica) {

  /** The request of a server without a zone that is no read replica. */
  public JoinRequest(String clusterId, ServerId server, String address, List<String> peers, int priority,
                     boolean witness, long process, boolean neverVoted, String application, boolean leaving) {
    this(clusterId, server, address, peers, priority, witness, process, neverVoted, application, leaving, "", false);
  }

  /** The request of a server with priority 0 that is not a witness. */
  public JoinRequest(String clusterId, ServerId server, String address, List<String> peers) {
    this(clusterId, server, address, peers, 0, false, 0, false, "", false);
  }

  /** This request, of a server that runs this application. */
  public JoinRequest withApplication(String ownApplication) {
    return new JoinRequest(clusterId, server, address, peers, priority, witness, process, neverVoted, ownApplication,
      leaving, zone, readReplica);
  }

  /**
   * Copies the peers.
   *
   * @throws IllegalArgumentException if the id, address or zone is not valid for a member
   */
  public JoinRequest {
    Objects.requireNonNull(clusterId, "clusterId");
    Objects.requireNonNull(application, "application");
    Member.check(server.name(), address);
    Member.checkZone(server.name(), zone);
    peers = List.copyOf(peers);
  }

  /** True if the server belongs to no cluster yet. */
  public boolean fresh() {
    return clusterId.isEmpty();
  }
}
