package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.MemberReport.Rival;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.members.MemberManager;
import io.rafty.vertx.internal.protocol.raft.Beat;
import io.rafty.vertx.internal.session.FormatSwitch;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Detects a split brain while a node runs: other clusters that should be the same cluster as this node's.
 * {@link ClusterCheck} sees only the clusters that respond at startup. The only voter of a restored cluster may have to
 * stop serving (see {@link RestoreConflictCheck}); any other server only reports its rivals. Members are contacted
 * anyway, so this class probes only the peers that are not members.
 *
 * <p>A server detects another cluster at startup, when that cluster contacts it, or within 20 x {@code
 * maxElectionTimeout}. A server that was restored, was recovered or has bootstrapped alone retires if its old cluster
 * has a leader, unless it has bootstrapped alone and that cluster has removed it. If it has acknowledged no command and
 * is still a member there, it quarantines its data and rejoins. Otherwise it keeps its data, still serves {@code
 * readLocal}, and has {@code "retired": true} in its status. Of several servers that were restored or recovered from
 * one cluster, the first to lead continues; they detect each other only through their {@code peers}. Any other two
 * clusters both continue.
 */
final class RivalClusterDetector {

  private static final int MAX_RIVALS = 16;
  /**
   * A log with more entries is assumed to contain commands, and is not read. A log without commands grows by only one
   * or two entries with each start.
   */
  private static final int MAX_UNUSED_LOG_ENTRIES = 256;

  private final NodeContext context;
  private final RaftOptions options;
  private final RaftCore core;
  private final HealthConditions conditions;
  private final boolean on;
  private final Map<String, Rival> rivals = new TreeMap<>();
  /** Peers that are members under another address. */
  private final Map<String, ServerId> aliases = new TreeMap<>();
  private List<String> peers = List.of();
  private boolean gaveWay;
  /** The state of this server when it stopped serving. */
  private Optional<RestoreConflictCheck> former = Optional.empty();

  /** Creates the detector. {@code on} is false if the node's owner decides what happens when two clusters meet. */
  RivalClusterDetector(NodeContext context, RaftCore core, HealthConditions conditions, boolean on) {
    this.context = context;
    this.options = context.options();
    this.core = core;
    this.conditions = conditions;
    this.on = on;
  }

  /** Delays the election of a restored server, so that it acknowledges nothing while a reachable quorum exists. */
  void begin() {
    if (restored().isPresent()) {
      core.campaignNotBefore(context.now() + MemberManager.calledWithin(options));
    }
  }

  private Optional<RestoreConflictCheck> restored() {
    if (!on || gaveWay || !ClusterLineage.isRestored(core.clusterId())) {
      return Optional.empty();
    }
    NodeState state = core.state();
    return RestoreConflictCheck.of(state.id(), options.getAddress(), state.configuration(),
      state.isLeader() ? RestoreConflictCheck.Stage.LEADING : RestoreConflictCheck.Stage.LISTENING,
      state.votedFor().isPresent());
  }

  /** True if the peers should be probed once per election timeout, instead of at the normal, longer interval. */
  boolean isAlert() {
    return !gaveWay && (!rivals.isEmpty() || restored().isPresent());
  }

  /** Called with the addresses that discovery has returned. Probes those that do not belong to members. */
  void discovered(List<String> addresses) {
    peers = addresses;
    if (!on || gaveWay || core.clusterId().isEmpty()) {
      return;
    }
    Configuration own = core.state().configuration();
    if (own.member(options.getNodeId()).isPresent()) {
      aliases.entrySet().removeIf(alias -> !addresses.contains(alias.getKey())
        || own.member(alias.getValue()).isEmpty());
      List.copyOf(rivals.keySet()).forEach(this::ask);
      for (String address : addresses) {
        if (!isAt(own.members(), address) && !aliases.containsKey(address) && !rivals.containsKey(address)
          && !Addresses.same(address, options.getAddress())) {
          ask(address);
        }
      }
    }
  }

  private static boolean isAt(List<Member> members, String address) {
    for (Member member : members) {
      if (member.address().equals(address)) {
        return true;
      }
    }
    return false;
  }

  private void ask(String address) {
    core.members().askForCluster(address, false);
  }

  /** Called when the leader of another cluster has sent entries or a heartbeat. */
  void calledByLeaderOf(String clusterId) {
    restored().flatMap(self -> self.givesWayToLeaderOf(clusterId)).ifPresent(this::giveWay);
  }

  /**
   * Handles a join request. A server that has stopped serving does not reveal its cluster to other clusters: their
   * servers must start as if it were down, even if their release gives way to any successor cluster that it finds.
   */
  void introduced(JoinRequest request) {
    if (request.fresh() || request.clusterId().equals(core.clusterId())) {
      return;
    }
    if (gaveWay) {
      throw new RejectedException(RejectedException.Reason.STOPPED, core.retirement());
    }
    // probe back only a server that is not probed anyway, or two servers would probe each other forever
    boolean news = MemberManager.isOfStranger(request)
      ? restored().isPresent() && peers.stream().noneMatch(peer -> Addresses.same(peer, request.address()))
      : on && ClusterLineage.isRestored(core.clusterId());
    if (news) {
      core.members().askForCluster(request.address(), true);
    }
  }

  /**
   * Handles the join request that a leader sends to a member which responds for another cluster. If this server has
   * stopped serving, and has acknowledged nothing that the leader lacks, it can join without an operator's decision.
   */
  void invited(JoinRequest request, Consumer<SecondClusterException> join) {
    String theirs = request.clusterId();
    if (MemberManager.isOfStranger(request) || request.fresh() || theirs.equals(core.clusterId())) {
      return;
    }
    long last = core.lastIndex();
    if (former.filter(self -> self.losesNothingTo(theirs)).isPresent()) {
      join.accept(new SecondClusterException(theirs, request.address(), true));
    } else if (on && isOnlyFounded(options, last) && !ClusterLineage.isRestored(core.clusterId())
      && peers.stream().anyMatch(peer -> Addresses.same(peer, request.address()))) {
      join.accept(new SecondClusterException(theirs, request.address(), false));
    } else if (conditions.all().stream().anyMatch(HealthConditionKind.FOUNDED_SECOND_CLUSTER::is)
      && core.snapshots().baseIndex() == 0 && last <= MAX_UNUSED_LOG_ENTRIES) {
      context.ask(() -> context.log().read(1, MAX_UNUSED_LOG_ENTRIES, options.getMaxBytesPerAppend()), entries -> {
        if (entries.size() == last && entries.stream().noneMatch(FormatSwitch::isOtherCommand)) {
          join.accept(new SecondClusterException(theirs, request.address(), false));
        }
      }, unreadable -> { });
    }
  }

  /**
   * True if a group's log has only its bootstrap entry. Two majorities may each bootstrap the same group, but only one
   * of them elects a leader, so the other majority has no data to lose.
   */
  static boolean isOnlyFounded(RaftOptions options, long lastIndex) {
    return lastIndex == 1 && Beat.of(options).shared();
  }

  /** Called when the server at this address has responded to a probe or a join request. */
  void answered(String address, JoinResponse answer) {
    String theirs = answer.configuration().clusterId();
    if (!on || theirs.isEmpty() || core.clusterId().isEmpty()) {
      silent(address);
    } else if (theirs.equals(core.clusterId())) {
      silent(address);
      if (peers.contains(address)) {
        aliases.put(address, answer.server());
      }
    } else {
      restored().flatMap(self -> self.givesWayTo(address, answer)).ifPresent(this::giveWay);
      met(address, answer);
    }
  }

  /** Forgets the rival at this address, because the server there has not responded, or is not a rival. */
  void silent(String address) {
    rivals.remove(address);
    conditions.clear(HealthConditionKind.OTHER_CLUSTER, address);
  }

  /**
   * Records another cluster as a rival if the two clusters should be one. Unrelated clusters are rivals only if each
   * lists the other, because a single wrong address is no reason for an alarm.
   */
  private void met(String address, JoinResponse answer) {
    Configuration theirs = answer.configuration();
    boolean named = names(peers, core.state().configuration(), address);
    boolean naming = names(answer.peers(), theirs, options.getAddress());
    boolean related = ClusterLineage.of(theirs.clusterId(), core.clusterId()) != ClusterLineage.UNRELATED;
    if (gaveWay || !(related ? named || naming : named && naming)) {
      silent(address);
    } else if (rivals.size() < MAX_RIVALS || rivals.containsKey(address)) {
      rivals.put(address, new Rival(address, theirs.clusterId(), !answer.leaderAddress().isEmpty()));
      conditions.set(HealthConditionKind.OTHER_CLUSTER, address, "this server belongs to cluster " + core.clusterId()
        + ", but " + address + " to cluster " + theirs.clusterId()
        + " (possible split brain): keep all data folders, and run 'rafty status' against each of the two servers");
    }
  }

  private static boolean names(List<String> peers, Configuration members, String address) {
    return Stream.concat(peers.stream(), members.everybody().stream().map(Member::address))
      .anyMatch(known -> Addresses.same(known, address));
  }

  private void giveWay(String why) {
    former = restored();
    gaveWay = true;
    core.members().retire(HealthConditionKind.GAVE_WAY, why);
    context.wake();
  }

  /** The other clusters, for the report of this server. */
  List<Rival> rivals() {
    return List.copyOf(rivals.values());
  }
}
