package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.members.ServerIdentityProber.Probe;
import io.rafty.vertx.internal.protocol.members.ServerIdentityProber.Purpose;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.HardState;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The part of {@link Founding} for a server without peers. An empty folder and no peers do not prove that there is no
 * cluster: the first server of a cluster has no peers, and may lose its disk. So such a server waits before it
 * bootstraps a cluster, and joins any cluster that contacts it as a member. If that contact comes after the bootstrap,
 * the server stops serving, unless the other cluster has removed it and the sender does not know that yet. An operator
 * then decides whether to keep or discard the commands that the server has acknowledged.
 *
 * <p>A member that has lost its disk rejects the leader's entries as belonging to another cluster. Those messages do
 * not contain the leader's address, so the leader reacts to the rejection with a message that does. The server then
 * requests the configuration from that address, and joins if it is listed there.
 */
final class SingleNodeBootstrap {

  /**
   * How many heartbeat intervals a new server waits for a leader's contact. A leader contacts its members once per
   * interval, and may need a few intervals to connect.
   */
  static final int WAIT_HEARTBEATS = 5;

  static final String REJOINING = "this server has quarantined its data, and is waiting for the leader of its cluster:"
    + " if this lasts, restart this server with the other servers in its peers";

  private enum State {
    /** This server does not listen, because no other cluster can know it, or its owner handles a split brain itself. */
    NOT_LISTENING,
    LISTENING,
    /** Another cluster has this server as a member. This holds until a restart. */
    CLAIMED
  }

  private final Replica replica;
  private final RaftOptions options;
  private final ServerIdentityProber probes;
  private final long began;
  private State state = State.NOT_LISTENING;
  private Supplier<String> ownersObjection = () -> "";
  private boolean idleLeaders;
  private boolean rejoins;
  private List<String> discovered = List.of();
  private List<String> learned = List.of();
  /**
   * The id of the cluster that last sent a message for this server's id, or that has claimed this server as a member.
   */
  private String calling = Configuration.NO_CLUSTER;
  /** The cluster id in the last join request from another cluster, whose sender was probed in return. */
  private String introducing = Configuration.NO_CLUSTER;
  /**
   * The configuration of a cluster that has contacted this server, while that cluster's voters are being asked whether
   * this server is still a member.
   */
  private Optional<Configuration> unconfirmed = Optional.empty();

  SingleNodeBootstrap(Replica replica, ServerIdentityProber probes) {
    this.replica = replica;
    this.options = replica.options();
    this.probes = probes;
    this.began = replica.now();
  }

  /** Starts to listen for another cluster. {@code idle} is true while an idle leader may not have made contact yet. */
  void listen(boolean idle) {
    state = state == State.NOT_LISTENING ? State.LISTENING : state;
    idleLeaders = idle;
  }

  /** Sets the source of the owner's reason against bootstrapping alone. A cluster can still claim this server. */
  void objectWith(Supplier<String> objection) {
    ownersObjection = objection;
  }

  /** Why this new server must not bootstrap a cluster alone; empty if it may. */
  String objection() {
    if (rejoins) {
      return REJOINING;
    }
    if (state == State.CLAIMED) {
      return "cluster " + calling + " is contacting this server as a member, but has not sent its addresses: if this"
        + " lasts, restart this server with the other servers in its peers";
    }
    String ofOwner = ownersObjection.get();
    if (!ofOwner.isEmpty()) {
      return ofOwner;
    }
    long heartbeats = (replica.now() - began) / options.getHeartbeatInterval();
    boolean mayBeCalled = heartbeats < WAIT_HEARTBEATS + (idleLeaders ? options.getIdleSlowdown() : 0)
      || probes.all(Purpose.CALLER).stream().anyMatch(probe -> !probe.isSettled());
    return state == State.LISTENING && mayBeCalled
      ? "listening for a cluster that has this server as a member, before bootstrapping a new cluster" : "";
  }

  /** Records that this server has quarantined its data, and that its cluster is at these addresses. */
  void rejoin(List<String> members) {
    learned = members;
    rejoins = true;
  }

  /** True if this server knows that it belongs to a cluster, and therefore does not bootstrap a new cluster. */
  boolean rejoins() {
    return rejoins;
  }

  /** Called with the addresses that discovery has returned. */
  void discovered(List<String> addresses) {
    discovered = addresses;
  }

  /** The addresses from discovery, and those of a cluster that has contacted this server. */
  List<String> seeds() {
    return Stream.concat(discovered.stream(), learned.stream()).toList();
  }

  /** Called when a leader or candidate of that cluster has sent a message for the member {@code to}. */
  void called(String clusterId, ServerId to) {
    if (state == State.LISTENING && isRival(clusterId) && to.name().equals(options.getNodeId())) {
      calling = clusterId;
      if (replica.fresh()) {
        yieldTo(clusterId);
      }
    }
  }

  /**
   * Handles a join request from another cluster. Only a join request carries its sender's address, but it does not name
   * its recipient. So the sender is probed, to find out whether its cluster has this server as a member.
   */
  void introduced(JoinRequest request) {
    if (!ServerIdentityProber.isOfStranger(request) && isRival(request.clusterId())) {
      introducing = request.clusterId();
      probes.ask(request.address(), Purpose.CALLER, ServerIdentityProber.asStranger(options));
    }
  }

  /** Handles the response to an anonymous probe, or its failure. Returns true if there are new {@link #seeds}. */
  boolean settled(String address, Optional<JoinResponse> answer) {
    boolean learns = false;
    if (unconfirmed.isEmpty() && probes.find(address, Purpose.CALLER, ServerId.NONE).isPresent()) {
      if (answer.isPresent()) {
        learns = onCallerConfiguration(address, answer.get().configuration());
      } else if (introducing.equals(calling)) {
        yieldTo(calling);
      }
    }
    unconfirmed.ifPresent(this::yieldUnlessRemoved);
    return learns;
  }

  private boolean onCallerConfiguration(String caller, Configuration theirs) {
    if (!isRival(theirs.clusterId()) || theirs.member(options.getNodeId()).filter(member ->
      theirs.clusterId().equals(calling) || Addresses.same(member.address(), options.getAddress())).isEmpty()) {
      return false;
    }
    List<String> voters = theirs.members().stream()
      .filter(member -> member.role().votes() && !member.id().equals(options.getNodeId())).map(Member::address)
      .toList();
    if (replica.fresh()) {
      yieldTo(theirs.clusterId());
      learned = Stream.concat(Stream.of(caller), voters.stream()).toList();
    } else if (state == State.LISTENING) {
      unconfirmed = Optional.of(theirs);
      probes.forget(Purpose.VOTER_OF_CALLER, any -> true);
      voters.forEach(address -> probes.ask(address, Purpose.VOTER_OF_CALLER, ServerIdentityProber.asStranger(options)));
    }
    return replica.fresh();
  }

  private void yieldUnlessRemoved(Configuration theirs) {
    ServerId formerSelf = theirs.member(options.getNodeId()).orElseThrow().serverId();
    List<Probe> voters = probes.all(Purpose.VOTER_OF_CALLER);
    if (voters.stream().flatMap(voter -> voter.answer().stream()).map(JoinResponse::configuration)
      .anyMatch(newer -> newer.clusterId().equals(theirs.clusterId()) && newer.removed().contains(formerSelf))) {
      unconfirmed = Optional.empty();
    } else if (voters.stream().allMatch(Probe::isSettled)) {
      unconfirmed = Optional.empty();
      yieldTo(theirs.clusterId());
    }
  }

  /**
   * True if the id belongs to another cluster to which this server may have to yield. That is possible only if this
   * server is new and has no other seeds, or has bootstrapped a cluster alone.
   */
  private boolean isRival(String clusterId) {
    if (state == State.NOT_LISTENING || clusterId.isEmpty() || clusterId.equals(replica.clusterId())) {
      return false;
    }
    Configuration own = replica.configuration();
    // a recovered or restored cluster has no rivals, because its operator has chosen it over the old cluster
    return replica.fresh() ? seeds().stream().allMatch(seed -> Addresses.same(seed, options.getAddress()))
      : own.everybody().size() == 1 && own.removed().isEmpty() && replica.member(replica.self()).isPresent()
        && !replica.clusterId().contains(HardState.successorSuffix(""));
  }

  private void yieldTo(String clusterId) {
    if (state == State.LISTENING && isRival(clusterId)) {
      state = State.CLAIMED;
      calling = clusterId;
      if (!replica.fresh()) {
        replica.retire(HealthConditionKind.FOUNDED_SECOND_CLUSTER,
          "this server has founded a second cluster, and has stopped"
          + " serving (split brain): it is also a member of cluster " + clusterId + ". If this server has acknowledged"
          + " no commands, it rejoins that cluster automatically. Otherwise, to rejoin and lose those commands, move"
          + " this data folder aside and restart. To keep them instead, stop the other cluster and restart this"
          + " server");
      }
    }
  }
}
