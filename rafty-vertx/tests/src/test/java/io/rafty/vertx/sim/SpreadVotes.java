package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import java.util.List;
import java.util.Optional;

/**
 * Checks that in a settled cluster no zone has half of the votes or more, if the members allow that. The zones are
 * taken from the servers' own options.
 */
public final class SpreadVotes {

  private SpreadVotes() {
  }

  /** Throws a {@link Violation} if the votes are not spread. All members must run, and be up to date. */
  public static void check(SimCluster cluster) {
    objection(cluster).ifPresent(why -> {
      throw new Violation("spread votes", why);
    });
  }

  /**
   * Returns why the votes are not spread. Spreading is possible if there are servers in three zones, with one voter in
   * each zone.
   */
  static Optional<String> objection(SimCluster cluster) {
    Configuration members = cluster.leader().orElseThrow().state().configuration();
    List<SimServer> able = members.members().stream().map(cluster::server)
      .filter(server -> !server.options().isReadReplica()).toList();
    List<String> zones = able.stream().map(server -> server.options().getZone()).distinct().toList();
    if (zones.contains("") || zones.size() < 3 || able.stream().anyMatch(SimServer::witness)) {
      return Optional.empty();
    }
    return zones.stream().filter(zone -> 2 * able.stream()
        .filter(server -> server.options().getZone().equals(zone) && members.isVoter(server.name())).count()
        >= members.voters().size())
      .findFirst().map(zone -> "the loss of zone " + zone + " leaves no majority of " + members);
  }
}
