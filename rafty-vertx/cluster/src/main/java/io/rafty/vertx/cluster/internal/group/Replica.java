package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.cluster.internal.group.RollCallResponse.ReplicaInfo;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One Raft node of this Vert.x node, and when it last had proof of a majority. */
public final class Replica<M extends StateMachine> {

  private final Env env;
  private final Timing timing;
  private final RaftNode node;
  private final M machine;
  private final Storage storage;
  private final MarkerStateMachine markers = new MarkerStateMachine();
  private ClusterId cluster = ClusterId.parse(Configuration.NO_CLUSTER);
  private long confirmedAt;
  private boolean established;
  private boolean inDoubt;

  public Replica(Env env, Timing timing, M machine, Storage storage, Function<StateMachines, RaftNode> create) {
    this.env = env;
    this.timing = timing;
    this.machine = machine;
    this.storage = storage;
    this.node = create.apply(StateMachines.of(machine).with(MarkerStateMachine.NAME, markers));
    this.confirmedAt = env.now();
  }

  /** The id of the Vert.x node that has started a member. */
  public static String nodeId(String memberId) {
    return memberId.split("\\.", 2)[0];
  }

  /** The address of the Vert.x node on which a member runs. */
  public static String nodeAddress(Member member) {
    return member.address().split("/", 2)[0];
  }

  /** The addresses of the Vert.x nodes on which the members run. */
  public Set<String> nodeAddresses() {
    return configuration().members().stream().map(Replica::nodeAddress).filter(address -> !address.isEmpty())
      .collect(Collectors.toSet());
  }

  /** The ids of the Vert.x nodes that are members, except those whose address another one has taken. */
  public List<String> nodesWithAddress() {
    return configuration().members().stream().filter(member -> !member.address().isEmpty())
      .map(member -> nodeId(member.id())).toList();
  }

  /** The ids of the Vert.x nodes that are members, or were removed lately. */
  public Set<String> nodesEver() {
    return Stream.concat(configuration().members().stream().map(Member::id),
      configuration().removed().stream().map(ServerId::name)).map(Replica::nodeId).collect(Collectors.toSet());
  }

  public RaftNode node() {
    return node;
  }

  public M machine() {
    return machine;
  }

  Storage storage() {
    return storage;
  }

  /** The markers that this process has applied. After a restart, {@link MarkerStore} may know more. */
  MarkerHistory appliedHistory() {
    NodeState state = node.state();
    return markers.history(state.lastApplied(), state.term());
  }

  public String id() {
    return node.state().id();
  }

  public Configuration configuration() {
    return node.state().configuration();
  }

  public ClusterId cluster() {
    if (!cluster.text().equals(configuration().clusterId())) {
      cluster = ClusterId.parse(configuration().clusterId());
      inDoubt = cluster.doubt().isPresent();
    }
    return cluster;
  }

  /** True if another cluster may run beside this one. */
  public boolean inDoubt() {
    return !cluster().text().isEmpty() && inDoubt;
  }

  public void endDoubt() {
    inDoubt = false;
  }

  /** The size by which this cluster ranks among others. */
  public long weight() {
    return inDoubt() ? cluster.doubt().orElseThrow() : configuration().members().size();
  }

  /** Succeeds when the state machine has all that was acknowledged before this call. */
  public Future<Void> confirm() {
    long asked = env.now();
    return node.machine(MarkerStateMachine.NAME).read(Buffer.buffer()).map(current -> {
      confirmedAt = Math.max(confirmedAt, asked);
      established = true;
      return null;
    });
  }

  /** Succeeds when the present voters are committed, which a later entry proves. Fails if they have changed. */
  public Future<?> commitConfiguration() {
    List<String> voters = configuration().voters();
    return node.machine(MarkerStateMachine.NAME).request(Buffer.buffer()).compose(written -> confirm())
      .expecting(current -> !configuration().joint() && configuration().voters().equals(voters));
  }

  public boolean confirmedAfter(long time) {
    return established && confirmedAt > time;
  }

  /** True if this replica has been up to date once. */
  public boolean established() {
    return established;
  }

  /** True if others may depend on this replica. Once its admission is committed, it may have a vote unawares. */
  public boolean counts() {
    return established || configuration().isVoter(id())
      || configuration().member(id()).filter(own -> own.since() <= node.state().commitIndex()).isPresent();
  }

  /** True if the last proof of a majority is recent, or the start is. */
  public boolean inContact() {
    return env.now() - confirmedAt < timing.isolation();
  }

  public boolean hasMajority() {
    return established && inContact();
  }

  /** True if the last proof of a majority is as recent as a busy machine allows. */
  public boolean hadMajorityLately() {
    return confirmedAfter(env.now() - timing.isolationWhenBusy());
  }

  /** Empty without a majority: the leader that this replica remembers may then be long gone. */
  public Optional<String> leaderAddress() {
    return node.state().leaderId().filter(id -> hasMajority()).flatMap(configuration()::member)
      .map(Replica::nodeAddress);
  }

  public ReplicaInfo seat(String group) {
    NodeState state = node.state();
    String leader = leaderAddress().orElse("");
    return new ReplicaInfo(group, cluster(), weight(), id(), leader, state.commitIndex(), state.lastIndex(),
      leader.isEmpty() ? storage.termInMemory(state.lastIndex()) : 0, inDoubt(),
      state.isLeader() ? configuration().everybody().stream().map(Member::id).toList() : List.of());
  }
}
