package io.rafty.vertx.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.options.Addresses;
import io.rafty.vertx.protocol.members.AddressProbes.Probe;
import io.rafty.vertx.protocol.members.AddressProbes.Purpose;
import io.rafty.vertx.protocol.raft.Replica;
import io.rafty.vertx.spi.HardState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of {@link Founding} for a server without peers. An empty folder and no peers do not prove that there is no
 * cluster: its first server has no peers, and may lose its disk. So such a server listens before it founds one, and
 * joins a cluster that calls it as a member. If the call comes too late, the server stops serving, unless that cluster
 * has removed it and the caller has missed this. What the server has acknowledged by then is for an operator to keep or
 * to give up.
 */
final class SingleNodeBootstrap {

  /** A leader calls its members once a heartbeat, and may need a few to connect. */
  static final int WAIT_HEARTBEATS = 5;

  static final String REJOINING = "waiting for the leader of the cluster whose data this server has set aside: if this"
    + " lasts, restart it with the other servers in its peers";

  private enum State {
    /** No cluster can know this server, or its owner decides what happens when two clusters meet. */
    DEAF,
    LISTENING,
    /** Another cluster has this server as a member. This holds until a restart. */
    CLAIMED
  }

  private final Replica replica;
  private final RaftOptions options;
  private final AddressProbes probes;
  private final long began;
  private State state = State.DEAF;
  private boolean idleLeaders;
  private boolean rejoins;
  private List<String> discovered = List.of();
  private List<String> learned = List.of();
  /** The cluster that has last called this server by its id, or has claimed it. */
  private String calling = Configuration.NO_CLUSTER;
  /** The cluster of the last server that has introduced itself, and that was asked back. */
  private String introducing = Configuration.NO_CLUSTER;
  /** The members that a caller has named, while their voters are asked whether this server is still among them. */
  private Optional<Configuration> inDoubt = Optional.empty();

  SingleNodeBootstrap(Replica replica, AddressProbes probes) {
    this.replica = replica;
    this.options = replica.options();
    this.probes = probes;
    this.began = replica.now();
  }

  /** Another cluster may know this server; {@code idle} is true while an idle leader may have yet to call. */
  void listen(boolean idle) {
    state = state == State.DEAF ? State.LISTENING : state;
    idleLeaders = idle;
  }

  /** Why this fresh server must not found a cluster alone; empty if it may. */
  String objection() {
    if (rejoins) {
      return REJOINING;
    }
    if (state == State.CLAIMED) {
      return "cluster " + calling + " calls this server as its member, and has not said where it is: if this lasts,"
        + " restart this server with the other servers in its peers";
    }
    long heartbeats = (replica.now() - began) / options.getHeartbeatInterval();
    boolean mayBeCalled = heartbeats < WAIT_HEARTBEATS + (idleLeaders ? options.getIdleSlowdown() : 0)
      || probes.all(Purpose.CALLER).stream().anyMatch(probe -> !probe.isSettled());
    return state == State.LISTENING && mayBeCalled
      ? "listening for a cluster that has this server as a member, before founding one" : "";
  }

  /** This server has set its data aside, and knows that its cluster is at these addresses. */
  void rejoin(List<String> members) {
    learned = members;
    rejoins = true;
  }

  /** True if this server knows that it has a cluster, and so founds none. */
  boolean rejoins() {
    return rejoins;
  }

  /** Discovery has returned these addresses. */
  void discovered(List<String> addresses) {
    discovered = addresses;
  }

  /** The addresses from discovery, and those of a cluster that has called. */
  List<String> seeds() {
    return Stream.concat(discovered.stream(), learned.stream()).toList();
  }

  /** A leader or candidate of that cluster has sent a message for the member {@code to}. */
  void called(String clusterId, ServerId to) {
    if (state == State.LISTENING && isRival(clusterId) && to.name().equals(options.getNodeId())) {
      calling = clusterId;
      if (replica.fresh()) {
        giveWayTo(clusterId);
      }
    }
  }

  /** Only an introduction has its sender's address. It does not say whom it is for, so the sender is asked. */
  void introduced(JoinRequest request) {
    if (!AddressProbes.isOfStranger(request) && isRival(request.clusterId())) {
      introducing = request.clusterId();
      probes.ask(request.address(), Purpose.CALLER, AddressProbes.asStranger(options));
    }
  }

  /** A stranger's question at that address was answered, or has failed. True if there are new {@link #seeds}. */
  boolean settled(String address, Optional<JoinResponse> answer) {
    boolean learns = false;
    if (inDoubt.isEmpty() && probes.find(address, Purpose.CALLER, ServerId.NONE).isPresent()) {
      if (answer.isPresent()) {
        learns = told(address, answer.get().configuration());
      } else if (introducing.equals(calling)) {
        giveWayTo(calling);
      }
    }
    inDoubt.ifPresent(this::giveWayUnlessRemoved);
    return learns;
  }

  private boolean told(String caller, Configuration theirs) {
    if (!isRival(theirs.clusterId()) || theirs.member(options.getNodeId()).filter(member ->
      theirs.clusterId().equals(calling) || Addresses.same(member.address(), options.getAddress())).isEmpty()) {
      return false;
    }
    List<String> voters = theirs.members().stream()
      .filter(member -> member.role().votes() && !member.id().equals(options.getNodeId())).map(Member::address)
      .toList();
    if (replica.fresh()) {
      giveWayTo(theirs.clusterId());
      learned = Stream.concat(Stream.of(caller), voters.stream()).toList();
    } else if (state == State.LISTENING) {
      inDoubt = Optional.of(theirs);
      probes.forget(Purpose.VOTER_OF_CALLER, any -> true);
      voters.forEach(address -> probes.ask(address, Purpose.VOTER_OF_CALLER, AddressProbes.asStranger(options)));
    }
    return replica.fresh();
  }

  private void giveWayUnlessRemoved(Configuration theirs) {
    ServerId formerSelf = theirs.member(options.getNodeId()).orElseThrow().serverId();
    List<Probe> voters = probes.all(Purpose.VOTER_OF_CALLER);
    if (voters.stream().flatMap(voter -> voter.answer().stream()).map(JoinResponse::configuration)
      .anyMatch(newer -> newer.clusterId().equals(theirs.clusterId()) && newer.removed().contains(formerSelf))) {
      inDoubt = Optional.empty();
    } else if (voters.stream().allMatch(Probe::isSettled)) {
      inDoubt = Optional.empty();
      giveWayTo(theirs.clusterId());
    }
  }

  /** True for another cluster, while this server knows no other one, and has no cluster or one that it has founded. */
  private boolean isRival(String clusterId) {
    if (state == State.DEAF || clusterId.isEmpty() || clusterId.equals(replica.clusterId())) {
      return false;
    }
    Configuration own = replica.configuration();
    // an operator who recovers or restores a cluster has chosen it over the old one
    return replica.fresh() ? seeds().stream().allMatch(seed -> Addresses.same(seed, options.getAddress()))
      : own.everybody().size() == 1 && own.removed().isEmpty() && replica.member(replica.self()).isPresent()
        && !replica.clusterId().contains(HardState.successorSuffix(""));
  }

  private void giveWayTo(String clusterId) {
    if (state == State.LISTENING && isRival(clusterId)) {
      state = State.CLAIMED;
      calling = clusterId;
      if (!replica.fresh()) {
        replica.retire(ConditionKind.FOUNDED_SECOND_CLUSTER, "this server has founded a second cluster, and has"
          + " stopped serving: it is a member of cluster " + clusterId + ", which lacks what this server has"
          + " acknowledged. If that is nothing, it joins that cluster by itself. Otherwise, to join it without those"
          + " commands, move this data folder aside and restart. To keep this cluster instead, stop the other one, and"
          + " restart");
      }
    }
  }
}
