package io.rafty.vertx.node.peers;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.conditions.HealthConditions;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.protocol.RaftCore;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the leader's address leads to another server. Connections succeed and heartbeats arrive in that case,
 * and a forwarded request does not name its recipient. The rejections of such requests also occur during an election,
 * so they prove nothing: if they continue, this class asks the server at that address for its identity.
 *
 * <p>Only rejections cause a probe. Periodic probes would keep the connection to the wrong server open after a proxy
 * has been corrected.
 */
final class LeaderAddressCheck {

  /** Longer than the leader waits before it transfers its leadership, so that a single failed request is enough. */
  private static final int FORGET_AFTER_TIMEOUTS = 10;

  private final NodeContext context;
  private final RaftCore core;
  private final HealthConditions conditions;
  /** The leader's address if the last request to it was rejected for lack of a leader; otherwise empty. */
  private String suspect = "";
  private long suspectTerm;
  private long nextProbe;

  LeaderAddressCheck(NodeContext context, RaftCore core, HealthConditions conditions) {
    this.context = context;
    this.core = core;
    this.conditions = conditions;
  }

  /** A request that was forwarded to that address in the current term has ended. */
  void forwardEnded(String address, @Nullable Throwable failure) {
    if (failure == null) {
      reset();
    } else if (failure instanceof RejectedException rejected && address.equals(core.leaderAddress())) {
      switch (rejected.reason()) {
        case NO_LEADER, NOT_LEADER, TOO_MANY_HOPS, STOPPED -> probeIfDue(address);
        default -> { }
      }
    }
  }

  private void probeIfDue(String address) {
    forgetIfOutdated();
    long now = context.now();
    if (suspect.isEmpty()) {
      suspect = address;
      suspectTerm = core.term();
      nextProbe = now + context.options().getMaxElectionTimeout();
    } else if (now >= nextProbe) {
      nextProbe = now + context.options().getMaxElectionTimeout();
      core.members().askForCluster(address, false);
      context.wake();
    }
  }

  /** The server at that address has responded to a probe or a join request. */
  void answered(String address, JoinResponse response) {
    forgetIfOutdated();
    if (!address.equals(suspect)) {
      return;
    }
    boolean sameCluster = response.configuration().clusterId().equals(core.clusterId());
    if (sameCluster && response.server().name().equals(core.leaderId())) {
      reset();
    } else {
      conditions.set(HealthConditionKind.WRONG_LEADER_ADDRESS, address, "the address " + address + " of leader '"
        + core.leaderId() + "' leads to server '" + response.server().name() + "'"
        + (sameCluster ? "" : " outside this cluster")
        + ", so this server cannot forward requests: check the DNS record or the proxy for that address");
    }
  }

  /** Ends the condition if the leader has changed, or if no request has been rejected for a long time. */
  void forgetIfOutdated() {
    if (!suspect.isEmpty() && (suspectTerm != core.term() || !suspect.equals(core.leaderAddress())
      || context.now() - nextProbe > FORGET_AFTER_TIMEOUTS * context.options().getMaxElectionTimeout())) {
      reset();
    }
  }

  private void reset() {
    if (!suspect.isEmpty()) {
      String address = suspect;
      suspect = "";
      conditions.clear(HealthConditionKind.WRONG_LEADER_ADDRESS, address);
    }
  }
}
