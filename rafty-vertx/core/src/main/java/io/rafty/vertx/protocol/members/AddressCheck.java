package io.rafty.vertx.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.protocol.raft.Progress;
import io.rafty.vertx.protocol.raft.Ready;
import io.rafty.vertx.protocol.raft.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Verifies the addresses that servers claim. This server sends a question to a claimed address; the cluster uses the
 * address once the server has answered from there, with its own id and incarnation. Until then, a member is reached at
 * its old address, and a new server is not added.
 */
final class AddressCheck {

  /** The most addresses verified at once: a flood of addresses must not cause a flood of connections. */
  private static final int MOST_AT_ONCE = 64;

  private static final class Visit {

    private final String address;
    private final long begun;
    private long asked = Progress.NEVER;
    private long met = Progress.NEVER;

    private Visit(String address, long begun) {
      this.address = address;
      this.begun = begun;
    }
  }

  private final Replica replica;
  private final CopyCheck copyCheck;
  private final Map<ServerId, Visit> visits = new HashMap<>();
  private boolean seenHere;

  AddressCheck(Replica replica, CopyCheck copyCheck) {
    this.replica = replica;
    this.copyCheck = copyCheck;
  }

  /** True if the server is known to be at that address. Otherwise this asks there, and a later call may return true. */
  boolean found(ServerId server, String address) {
    if (address.equals(replica.options().getAddress())) {
      return false;
    }
    if (isMemberAt(server, address)) {
      return true;
    }
    visits.entrySet().removeIf(each -> !replica.recent(each.getValue().asked)
      || isMemberAt(each.getKey(), each.getValue().address));
    Visit visit = visits.get(server);
    if (visit == null && visits.size() >= MOST_AT_ONCE) {
      return false;
    }
    if (visit == null || !visit.address.equals(address)) {
      visit = new Visit(address, replica.now());
      visits.put(server, visit);
    }
    if (!replica.recent(visit.met) && visit.asked < replica.now()) {
      visit.asked = replica.now();
      replica.send(new Ready.SendJoin(address, copyCheck.introduction(List.of())));
    }
    return replica.recent(visit.met);
  }

  private boolean isMemberAt(ServerId server, String address) {
    return replica.member(server).map(replica.membership()::addressOf).filter(address::equals).isPresent();
  }

  /** True if the server has recently answered from that address. Asks nothing. */
  boolean met(ServerId server, String address) {
    Visit visit = visits.get(server);
    return visit != null && visit.address.equals(address) && replica.recent(visit.met);
  }

  /** True if a server has not been found for so long that its address must be wrong. */
  boolean inVain(ServerId server) {
    Visit visit = visits.get(server);
    return visit != null && !replica.recent(visit.begun);
  }

  /**
   * A server has answered from that address. It may be the one that was looked for, or another one.
   *
   * @param copy true if the server must not be reached at that address all the same
   */
  void answered(String address, JoinResponse response, boolean copy) {
    String clusterId = response.configuration().clusterId();
    if (replica.fresh() || !clusterId.equals(Configuration.NO_CLUSTER) && !clusterId.equals(replica.clusterId())) {
      return;
    }
    Visit visit = visits.get(response.server());
    boolean claimed = visit != null && visit.address.equals(address);
    if (!copy && (claimed || !isOfAnother(response.server(), address))) {
      replica.membership().met(response.server(), address);
    }
    if (claimed) {
      visit.met = replica.now();
    }
    seenHere |= replica.leaderId().equals(replica.selfId()) && response.term() == replica.term()
      && response.leaderAddress().equals(replica.options().getAddress());
  }

  /** While DNS lags, the name of one member may lead to another, which must not be looked for there afterwards. */
  private boolean isOfAnother(ServerId server, String address) {
    return replica.configuration().everybody().stream()
      .anyMatch(member -> member.address().equals(address) && !member.id().equals(server.name()));
  }

  /**
   * True if the new address of this server, the leader, is verified. A leader cannot verify its own address: another
   * server that follows it must have reached it there.
   */
  boolean provedBy(Member self) {
    return seenHere || replica.membership().others().isEmpty()
      || replica.member(replica.self()).filter(known -> known.address().equals(self.address())).isPresent();
  }
}
