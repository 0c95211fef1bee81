package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.message.JoinResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Detects that the leader's address leads to another server. Connections succeed and heartbeats arrive in that case,
 * and a forwarded request does not name its recipient. The rejections of such requests also occur during an election,
 * so they prove nothing: if they continue, this class asks the server at that address for its identity.
 *
 * <p>A wrong address is probed until it is correct, even under another leader. Otherwise, a priority would bring the
 * unreachable leader back again and again. The follower's acknowledgements list that voter as unreachable until a probe
 * reaches the right server or fails, or until the voter leaves or changes its address.
 */
final class LeaderAddressCheck {

  /**
   * The longest pause between two probes, in election timeouts. It exceeds the default time after which an unused
   * connection closes. Behind a proxy, only a new connection shows that the address was corrected.
   */
  private static final int MAX_PAUSE_TIMEOUTS = 16;

  private record Finding(String memberId, long since, long nextProbe) {
  }

  private final NodeContext context;
  private final RaftCore core;
  private final HealthConditions conditions;
  private final Map<String, Finding> wrongAddresses = new TreeMap<>();
  /** The last term in which a forwarded request was rejected for lack of a leader. */
  private long rejectedInTerm;
  private long nextLeaderProbe;

  LeaderAddressCheck(NodeContext context, RaftCore core, HealthConditions conditions) {
    this.context = context;
    this.core = core;
    this.conditions = conditions;
  }

  /** Called when a request that was forwarded to this address has failed. */
  void forwardFailed(String address, Throwable failure) {
    if (failure instanceof RejectedException rejected && address.equals(core.leaderAddress())) {
      switch (rejected.reason()) {
        case NO_LEADER, NOT_LEADER, TOO_MANY_HOPS, STOPPED -> probeLeaderIfDue(context.now());
        default -> { }
      }
    }
  }

  private void probeLeaderIfDue(long now) {
    if (rejectedInTerm != core.term()) {
      rejectedInTerm = core.term();
      nextLeaderProbe = now + timeout();
    } else if (now >= nextLeaderProbe) {
      nextLeaderProbe = now + timeout();
      core.members().askForCluster(core.leaderAddress(), false);
      context.wake();
    }
  }

  /** Called when the server at this address has responded to a probe or a join request. */
  void answered(String address, JoinResponse response) {
    Finding finding = wrongAddresses.get(address);
    if (rejectedInTerm == core.term() && address.equals(core.leaderAddress())
      && (finding == null || !finding.memberId().equals(core.leaderId()))) {
      finding = new Finding(core.leaderId(), context.now(), context.now() + timeout());
    }
    if (finding == null) {
      return;
    }
    boolean sameCluster = response.configuration().clusterId().equals(core.clusterId());
    // a member that has lost its disk is at the right address, although it belongs to no cluster yet
    if ((sameCluster || response.standing() == JoinResponse.Standing.FRESH)
      && response.server().name().equals(finding.memberId())) {
      forget(address);
      return;
    }
    wrongAddresses.put(address, finding);
    conditions.set(HealthConditionKind.WRONG_ADDRESS, address, "the address " + address + " of member '"
      + finding.memberId() + "' leads to server '" + response.server().name() + "'"
      + (sameCluster ? "" : " outside this cluster") + ": check the DNS record or the proxy for that address");
  }

  /** Clears the report for an address that no longer leads to a wrong server, as far as this server can tell. */
  void forget(String address) {
    if (wrongAddresses.remove(address) != null) {
      conditions.clear(HealthConditionKind.WRONG_ADDRESS, address);
    }
  }

  void tick(long now) {
    if (now >= deadline()) {
      List.copyOf(wrongAddresses.keySet()).forEach(address -> probeAgainIfDue(now, address));
    }
  }

  private void probeAgainIfDue(long now, String address) {
    Finding finding = wrongAddresses.get(address);
    if (finding == null || now < finding.nextProbe()) {
      return;
    }
    if (core.state().configuration().member(finding.memberId()).filter(member -> member.address().equals(address))
      .isEmpty()) {
      forget(address);
      return;
    }
    long pause = Math.max(timeout(), Math.min((now - finding.since()) / 2, MAX_PAUSE_TIMEOUTS * timeout()));
    wrongAddresses.put(address, new Finding(finding.memberId(), finding.since(), now + pause));
    core.members().askForCluster(address, false);
  }

  long deadline() {
    return wrongAddresses.isEmpty() ? Long.MAX_VALUE
      : wrongAddresses.values().stream().mapToLong(Finding::nextProbe).min().orElseThrow();
  }

  private long timeout() {
    return context.options().getMaxElectionTimeout();
  }
}
