package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.protocol.members.ServerIdentityProber.Purpose;
import io.rafty.vertx.internal.protocol.raft.ElectionTimer;
import io.rafty.vertx.internal.protocol.raft.Leadership;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages the members of the cluster, and which of them vote. A server makes its requests through {@link JoinClient},
 * {@link Founding} and {@link Leaving}. A leader decides on them through {@link MemberAdmission}, {@link Departures},
 * {@link Promotion}, {@link Seats} and {@link Reconfiguration}, which all follow the {@link MembershipChangeRules}.
 * Both sides use {@link ServerIdentityProber} to find out which server is at an address.
 *
 * <p>Membership changes are rare. While none of these components has work, the manager is {@link #resting}, and the
 * node's turns skip it.
 */
public final class MemberManager {

  private final Replica replica;
  private final ServerIdentityProber probes;
  private final Leaving leaving;
  private final CopyCheck copyCheck;
  private final SingleNodeBootstrap singleNode;
  private final Founding founding;
  private final JoinClient joinClient;
  private final Greetings greetings;
  private final Seats seats;
  private final UnreachableMemberRemover unreachable;
  private final MembershipChangeRules rules;
  private final MemberAdmission admission;
  private final Departures departures;
  private final Reconfiguration reconfiguration;
  private final Skipping skipping;
  /** Whether anything has happened that a membership change may be waiting for. */
  private boolean news;
  /** The configuration at the time when the manager became idle; null after any input. */
  private @Nullable Configuration restingIn;
  private int restingPriority;

  /**
   * Creates the manager of one server.
   *
   * @param process a random number that a copy of this server does not have
   * @param known   true if others may know this server from an earlier process
   */
  public MemberManager(Replica replica, ElectionTimer timer, long process, boolean known) {
    this.replica = replica;
    this.leaving = new Leaving(replica, known);
    this.probes = new ServerIdentityProber(replica);
    this.copyCheck = new CopyCheck(replica, probes, leaving, process);
    this.singleNode = new SingleNodeBootstrap(replica, probes);
    this.founding = new Founding(replica);
    this.joinClient = new JoinClient(replica, probes, founding, singleNode, copyCheck, leaving);
    this.greetings = new Greetings(replica, joinClient, timer);
    this.seats = new Seats(replica);
    this.unreachable = new UnreachableMemberRemover(replica);
    this.rules = new MembershipChangeRules(replica);
    this.admission = new MemberAdmission(replica, rules, probes, copyCheck, founding);
    this.departures = new Departures(replica, rules, seats, leaving);
    this.reconfiguration = new Reconfiguration(replica, rules, seats);
    this.skipping = new Skipping(replica, rules, reconfiguration);
  }

  /** Returns the log with which a server starts: see {@link Founding#freshWithoutEntries}. */
  public static RecoveredLog recover(RecoveredLog recovered) {
    return Founding.freshWithoutEntries(recovered);
  }

  /** A request to skip an entry. It is sent as a membership change. */
  public static Buffer skipRequest(long index) {
    return Buffer.buffer(Skipping.SKIP + index);
  }

  /** Creates a request that asks a server which cluster it belongs to, without asking to join. */
  public static JoinRequest anonymousRequest(RaftOptions options) {
    return ServerIdentityProber.asStranger(options);
  }

  public static boolean isOfStranger(JoinRequest request) {
    return ServerIdentityProber.isOfStranger(request);
  }

  /** The time in milliseconds within which any leader contacts a member that has just started. */
  public static long calledWithin(RaftOptions options) {
    return (SingleNodeBootstrap.WAIT_HEARTBEATS + options.getIdleSlowdown()) * options.getHeartbeatInterval();
  }

  /** Tells the other servers that this server is now reachable. */
  public void announce() {
    restingIn = null;
    greetings.begin();
  }

  /** Called with the addresses that discovery has returned. */
  public void seeds(List<String> addresses) {
    restingIn = null;
    singleNode.discovered(addresses);
    joinClient.seeds(singleNode.seeds());
  }

  /** Rejoins the members at these addresses, after this server has quarantined its data. */
  public void rejoin(List<String> members) {
    singleNode.rejoin(members);
  }

  /** Listens for another cluster. {@code idleLeaders} is true while an idle leader may not have made contact yet. */
  public void listen(boolean idleLeaders) {
    singleNode.listen(idleLeaders);
  }

  /** Keeps this server from bootstrapping alone while the supplier returns a reason. */
  public void objectToLoneBootstrap(Supplier<String> objection) {
    singleNode.objectWith(objection);
  }

  /** See {@link Founding#vouch}. */
  public void vouch(List<Member> others) {
    founding.vouch(others);
  }

  /** See {@link Founding#registered}. */
  public void registered(List<String> clusterIds) {
    founding.registered(clusterIds);
  }

  /** True if the cluster has replaced this server by a later incarnation at the same address. */
  public boolean isOutdatedCopy() {
    return joinClient.isOutdatedCopy();
  }

  /**
   * True if this server accepts the leader's entries. A read replica does so only after the cluster has registered it
   * as a read replica.
   */
  public boolean follows() {
    if (!replica.options().isReadReplica() || joinClient.isKnownAsReadReplica()) {
      return true;
    }
    restingIn = null;
    return false;
  }

  /** Called when a message shows that another server is alive. */
  public void encouraged() {
    joinClient.encouraged();
  }

  /** Called when a leader or candidate of another cluster has sent a message for the member {@code to}. */
  public void called(String clusterId, ServerId to) {
    singleNode.called(clusterId, to);
  }

  /**
   * Sends the leader's address to a member that has lost its disk. AppendEntries does not carry that address, and the
   * member may have no peers.
   */
  public void invite(String address) {
    probes.ask(address, Purpose.INVITATION, joinClient.introduction());
  }

  /**
   * Asks the server at that address which cluster it belongs to. The probe is rate-limited if a message from that
   * server has prompted it.
   */
  public void askForCluster(String address, boolean hasCalled) {
    if (hasCalled) {
      probes.ask(address, Purpose.CALLER, ServerIdentityProber.asStranger(replica.options()));
    } else {
      probes.send(address, ServerIdentityProber.asStranger(replica.options()));
    }
  }

  /** Stops this server from leading and campaigning until its restart, and shows the reason in its status note. */
  public void retire(HealthConditionKind kind, String why) {
    restingIn = null;
    replica.retire(kind, why);
  }

  /** From now on, this server asks to be removed. */
  public void leave(long now) {
    replica.now(now);
    restingIn = null;
    leaving.begin();
  }

  /** True if this server wants to leave, and no other server needs it any more. */
  public boolean hasLeft() {
    return !resting() && leaving.over();
  }

  /** True if it is certain that this server is no longer a member. */
  public boolean removed() {
    return !resting() && leaving.removed();
  }

  /** True if another process was found to have this server's identity. */
  public boolean isCopy() {
    return copyCheck.isCopy();
  }

  /** Sets the conditions that say what this server waits for. */
  public void describe(HealthConditions conditions) {
    if (!resting() || !conditions.isNormal()) {
      joinClient.describe(conditions);
    }
  }

  /** Handles a join request. */
  public void receive(long call, JoinRequest request, Optional<Leadership> leadership) {
    restingIn = null;
    leaving.introduced();
    singleNode.introduced(request);
    if (leadership.isPresent() && departures.hold(call, request)) {
      news = true;
    } else {
      admission.answer(call, request, joinClient.peers(), leadership);
    }
    greetings.received(request, leadership);
  }

  /** Handles the response to a join request or probe, or its failure. */
  public void settled(Ready.SendJoin sent, Optional<JoinResponse> answer, Optional<Leadership> leadership) {
    restingIn = null;
    probes.settle(sent, answer);
    if (!ServerIdentityProber.isOfStranger(sent.message())) {
      answer.ifPresentOrElse(response -> answered(sent.address(), response, leadership),
        () -> copyCheck.settled(sent.address()));
    } else if (singleNode.settled(sent.address(), answer)) {
      joinClient.seeds(singleNode.seeds());
    }
  }

  private void answered(String address, JoinResponse response, Optional<Leadership> leadership) {
    news |= admission.hasApplicants();
    leaving.answered(response, copyCheck.isCopy());
    copyCheck.answered(address, response);
    admission.answered(address, response, leadership);
    joinClient.answered(address, response);
    greetings.answered(address, response);
  }

  /** Handles an operator's request to change the members, or to skip an entry. Throws if that is not possible. */
  public void change(long call, Buffer request, Leadership leader) {
    restingIn = null;
    if (Skipping.isWish(request)) {
      skipping.begin(call, request);
    } else {
      reconfiguration.begin(call, MembershipChange.fromBuffer(request), leader);
    }
  }

  /** Called when this server was removed, and has asked a successor to take over. */
  public void handingOver() {
    leaving.handingOver();
  }

  /** Called when a message of this leader was acknowledged, or lost. */
  public void settled(AppendEntries sent) {
    if (sent.timeoutNow()) {
      leaving.handedOver();
    }
  }

  /** Called when a write to the log has become durable. */
  public void persisted() {
    if (!resting()) {
      greetings.persisted();
    }
  }

  /** Called when this server has granted a pre-vote to another server. */
  public void onPreVoteGranted() {
    greetings.giveWay();
  }

  /** Called when the election timeout has expired. */
  public void onElectionTimeout() {
    greetings.missLeader();
  }

  /** When {@link #tick} must be called next. */
  public long deadline() {
    return resting() ? Long.MAX_VALUE : joinClient.deadline();
  }

  /** Handles a timer tick. {@code lonely} is true if this server has had no leader for a long time. */
  public void tick(boolean lonely) {
    assert !resting() || idle() : "a component has work while the manager is idle";
    restingIn = null;
    joinClient.tick(lonely);
  }

  /**
   * Called at each tick of a leader. Records the leader's address if that has changed, and makes the next turn look for
   * a better set of voters.
   */
  public void onLeaderTick(Leadership leader) {
    restingIn = null;
    news = true;
    if (!reconfiguration.busy(leader) && !departures.any()) {
      admission.withLeaderMoved(leader).ifPresent(next -> rules.change(leader, next));
    }
  }

  /** Continues the changes in progress, and begins the changes that do not wait for a tick. Called once per turn. */
  public void advance(Optional<Leadership> leadership) {
    if (!resting() || (leadership.isPresent() && leadership.get().hasNews())) {
      work(leadership);
    }
  }

  private void work(Optional<Leadership> leadership) {
    joinClient.askToLeave();
    reconfiguration.advance(leadership);
    skipping.advance(leadership);
    if (leadership.isEmpty()) {
      admission.forgetApplicants();
    }
    if (leadership.isEmpty() || leadership.get().takeNews() || news || leaving.wanted() || rules.calling()) {
      news = false;
      departures.answer(leadership.isPresent(),
        (call, standing) -> replica.reply(admission.reply(call, standing, List.of())));
      leadership.filter(leader -> !leader.changePending() && leader.hasQuorum()).ifPresent(this::beginChange);
    }
    restingIn = idle() ? replica.configuration() : null;
    restingPriority = replica.priority();
  }

  /**
   * Begins the most urgent change. Removing departing servers comes first, then improving the set of voters, and then
   * adding new servers.
   */
  private void beginChange(Leadership leader) {
    List<ServerId> strangers = departures.neverAdmitted();
    if (!strangers.isEmpty()) {
      rules.change(leader, replica.configuration().barring(strangers));
      return;
    }
    Optional<List<Member>> proposed = departures.any() ? departures.remaining(leader)
      : reconfiguration.idle() ? betterVoters(leader) : Optional.empty();
    proposed.filter(members -> rules.answerRollCall(members, leader))
      .ifPresentOrElse(members -> rules.changeTo(members, leader), () -> admission.admit(leader));
  }

  /** The members that the current policy proposes; empty if it proposes no change. */
  private Optional<List<Member>> betterVoters(Leadership leader) {
    Configuration now = replica.configuration();
    Optional<List<Member>> better = (seats.managed() ? seats.among(now.members(), leader.health())
      : new Promotion(now, replica.selfId(), leader.health(),
        id -> leader.matchIndex(id) >= replica.membership().index()).next())
      .filter(next -> !next.equals(now.members()));
    if (better.isEmpty()) {
      better = unreachable.remaining(leader.health());
    }
    if (better.isEmpty()) {
      rules.suspendRollCall();
    }
    return better;
  }

  /** True while no component has work. */
  @SuppressWarnings("ReferenceEquality")
  public boolean resting() {
    return restingIn == replica.configuration() && restingPriority == replica.priority();
  }

  private boolean idle() {
    return replica.membership().index() <= replica.commitIndex() && !replica.configuration().joint() && !news
      && !leaving.removed() && !departures.any() && !admission.hasApplicants() && reconfiguration.idle()
      && !rules.calling() && skipping.idle() && joinClient.idle() && greetings.idle();
  }
}
