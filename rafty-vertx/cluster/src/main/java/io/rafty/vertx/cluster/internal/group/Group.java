package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.cluster.internal.group.RollCallResponse.ReplicaInfo;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps this node in a Raft group. A replica in memory is never restarted, since it would have forgotten its votes:
 * when it is removed, fails, or belongs to the wrong cluster, a new one with a new id takes its place.
 */
public final class Group<M extends StateMachine> {

  /** What differs between the groups. */
  public interface Owner<M> {

    M newMachine();

    /** Adapts the options of a new replica. */
    void tune(RaftOptions options);

    /** The addresses at which replicas may be. */
    Future<List<String>> candidates();

    /** For a node without a replica: the few addresses that will probably do, if it need not ask all. */
    Optional<List<String>> shortlist();

    /** Whether this node may join that cluster. */
    boolean accepts(ClusterId cluster);

    /** True if roll calls must ask all nodes, although the group has its majority. */
    default boolean asksAll() {
      return false;
    }

    /** Any roll call is over. With a majority and without doubt, it has asked only the nodes that are not members. */
    void surveyed(RollCall roll);

    /** A full roll call without a majority is over. The owner may found a cluster; otherwise the group decides. */
    void called(RollCall roll);

    /** The replica has proved a majority, has other members, or is gone. */
    void changed();
  }

  /** The name of the group of maps, counters and locks. */
  public static final String DATA = "data";

  /** Beyond so many nodes, all must not keep asking all: that would cost a busy cluster its heartbeats. */
  public static final int FEW_NODES = 5;

  /** The log is in memory, and every new node replays it. */
  private static final long LOG_BYTES = 4 << 20;

  /** Roll calls take this many milliseconds for each address, since all nodes may be asking all others. */
  private static final long PAUSE_PER_ADDRESS = 10;

  private final String name;
  private final Self self;
  private final Host host;
  private final Timing timing;
  private final boolean durable;
  private final Owner<M> owner;
  private final LostMajority lostMajority;
  private final Merger merger;
  private Optional<Replica<M>> replica = Optional.empty();
  /** The cluster for which the latest replica was started. */
  private Optional<ClusterId> sought = Optional.empty();
  private boolean refounding;
  private List<String> seeds = List.of();
  /** Not complete while one replica gives way to the next. */
  private Future<Void> transition = Future.succeededFuture();
  private String failure = "";
  /** Why the replica has asked to be removed, while that request is open. */
  private Optional<String> withdrawal = Optional.empty();
  private int replicas;
  private long nextContact;
  private long nextCall;
  private long nextSurvey;
  private boolean calling;
  private boolean closed;

  /** With {@code durable}, the replica is in the data folder: it keeps its id, and is never given up. */
  public Group(String name, Self self, boolean durable, Owner<M> owner) {
    this.name = name;
    this.self = self;
    this.host = self.host();
    this.timing = self.timing();
    this.durable = durable;
    this.owner = owner;
    this.lostMajority = new LostMajority(self, name);
    this.merger = new Merger(self, name, owner::accepts);
    this.nextContact = host.env().now();
    this.nextCall = nextContact;
    this.nextSurvey = nextContact;
  }

  public Optional<Replica<M>> replica() {
    return replica;
  }

  /** True if there is no replica, and none is on its way. */
  public boolean vacant() {
    return replica.isEmpty() && transition.isComplete() && !closed;
  }

  public boolean hasMajority() {
    return replica.filter(Replica::hasMajority).isPresent();
  }

  /** The replica, unless it holds nothing for which others should wait. */
  public Optional<Replica<M>> holder() {
    return replica.filter(own -> own.counts() || durable && !own.cluster().text().isEmpty());
  }

  /** Also while the group is founded anew, or another survivor would do the same. */
  public Optional<ReplicaInfo> seat() {
    return holder().map(own -> own.seat(name))
      .or(() -> sought.filter(next -> refounding).map(next -> ReplicaInfo.reserved(name, next)));
  }

  /** The cluster of a replica, also while it reads a log that begins with the entries of an earlier one. */
  public ClusterId clusterOf(Replica<M> own) {
    return sought.filter(next -> !own.established() || refounding).orElse(own.cluster());
  }

  /** Why the group does not go on without its majority, with advice. */
  public Optional<String> obstacle() {
    return lostMajority.obstacle();
  }

  /** What the replica waits for, or why the last one has failed; may be empty. */
  public String note() {
    return self.folder().obstacle().filter(why -> durable)
      .orElseGet(() -> replica.map(own -> own.node().state().note()).orElse(failure));
  }

  public void tick() {
    long now = host.env().now();
    if (closed || !transition.isComplete()) {
      return;
    }
    guardFolder();
    if (now >= nextContact) {
      confirm();
    }
    boolean lost = replica.filter(Replica::inContact).isEmpty();
    if (!calling && now >= (lost ? nextCall : nextSurvey)) {
      call(lost);
    }
  }

  private void guardFolder() {
    if (durable) {
      self.folder().tick();
    }
  }

  /** Brings the next roll call forward. */
  public void surveySoon() {
    nextSurvey = host.env().now();
  }

  private void confirm() {
    nextContact = host.env().now() + timing.contact();
    replica.ifPresent(own -> own.confirm().onSuccess(confirmed -> {
      lostMajority.regained(own);
      host.env().execute(owner::changed);
    }));
  }

  /** With a majority, only strangers are asked: they may have founded another cluster by mistake. */
  private void call(boolean lost) {
    calling = true;
    Optional<Replica<M>> caller = replica;
    Optional<List<String>> shortlist = caller.isEmpty() ? owner.shortlist() : Optional.empty();
    boolean all = shortlist.isEmpty() && (lost || owner.asksAll() || caller.filter(Replica::inDoubt).isPresent());
    nextSurvey = host.env().now()
      + caller.filter(Replica::inDoubt).map(this::pauseInDoubt).orElse(timing.nodeTimeout());
    caller.filter(own -> !durable).ifPresent(own -> self.fates().know(own.configuration()));
    Future<List<String>> candidates = shortlist.map(Future::succeededFuture).orElseGet(owner::candidates);
    // Without a replica there is nobody else to ask, however slow discovery is.
    (caller.isEmpty() ? candidates : host.atMost(timing.answer(), candidates)).transform(over -> {
      Set<String> addresses = new TreeSet<>(candidates.succeeded() ? candidates.result() : List.of());
      caller.stream().flatMap(own -> own.configuration().everybody().stream()).map(Replica::nodeAddress)
        .forEach(all ? addresses::add : addresses::remove);
      addresses.addAll(all ? self.fates().addresses() : Set.of());
      addresses.remove("");
      return RollCall.take(self, addresses,
        (address, presence) -> caller.isEmpty() && presence.replicaIn(name).filter(this::isOpen).isPresent());
    }).compose(roll -> self.learnAddress(roll).map(roll)).onSuccess(roll -> {
      calling = false;
      self.fates().called(roll, all);
      // Slow answers show busy machines, which more questions would keep from regaining their majority.
      nextCall = host.env().now() + Math.max(Math.min(timing.answer(), PAUSE_PER_ADDRESS * roll.asked().size()),
        Math.min(timing.isolation(), 2 * self.fates().takeSlowestAnswer()));
      if (!closed && replica.equals(caller) && transition.isComplete()) {
        decide(roll, lost && !hasMajority() && shortlist.isEmpty());
      }
    });
  }

  private long pauseInDoubt(Replica<M> own) {
    return Math.min(timing.nodeTimeout(), Math.max(timing.answer(), timing.tick() * own.nodesWithAddress().size()));
  }

  private boolean isOpen(ReplicaInfo seat) {
    return seat.hasLeader() && owner.accepts(seat.cluster());
  }

  private void decide(RollCall whole, boolean lost) {
    Optional<Replica<M>> before = replica;
    owner.surveyed(whole);
    if (lost) {
      owner.called(whole);
    }
    RollCall roll = merger.amongAlike(whole);
    List<ReplicaInfo> open = roll.seats(name).filter(this::isOpen).toList();
    Optional<ReplicaInfo> best = open.stream().filter(seat -> open.stream().noneMatch(other -> other.supersedes(seat)))
      .min(lostMajority.keepsForks() ? ReplicaInfo.BY_AGE : ReplicaInfo.BY_RANK);
    if (vacant()) {
      best.filter(seat -> !self.address().isEmpty()).ifPresent(seat -> join(seat, roll));
    } else if (before.isPresent() && replica.equals(before) && !durable) {
      Replica<M> own = before.get();
      if (!lostMajority.keepsForks()) {
        // Without a majority, this replica may not know how large its cluster has grown.
        best.filter(seat -> own.hasMajority() && seat.outranks(own.seat(name)))
          .ifPresent(seat -> yieldTo(seat.leader(), own));
        merger.invite(own, roll);
      }
      if (lost) {
        lostMajority.reasonToAbandon(own, roll, best).ifPresentOrElse(this::abandon,
          () -> lostMajority.reasonToContinue(own, roll).ifPresent(why -> foundAnew(own, roll, why)));
      }
    }
  }

  private void yieldTo(String leader, Replica<M> own) {
    merger.isReachedBy(leader).onSuccess(reached -> replica.filter(same -> reached && same == own).ifPresent(same -> {
      merger.takeAlong(own, leader);
      abandon("there is a larger or older cluster at " + leader);
    }));
  }

  /** Two more seeds, in case the leader goes away. */
  private void join(ReplicaInfo seat, RollCall roll) {
    List<String> addresses = Stream.concat(Stream.of(seat.leader()), roll.answers().entrySet().stream()
      .filter(answer -> answer.getValue().replicaIn(name).filter(other -> other.cluster().equals(seat.cluster()))
        .isPresent()).map(Map.Entry::getKey)).filter(address -> !address.equals(self.address()))
      .distinct().limit(3).toList();
    // Without seeds, a Raft node would found a cluster.
    if (!addresses.isEmpty()) {
      sought = Optional.of(seat.cluster());
      resume(addresses);
    }
  }

  /** Starts a replica with what its storage has, unless another node is using a copy of its data folder. */
  public void resume(List<String> addresses) {
    if (!durable) {
      change(() -> start(newMemberId(), storage(), addresses));
    } else if (self.folder().refusal().isEmpty()) {
      change(() -> self.folder().claim(owner::candidates).compose(claimed -> claimed
        .map(id -> start(id.isEmpty() ? newMemberId() : id, storage(), addresses)).orElse(Future.succeededFuture())));
    }
  }

  /** Tells the replica where other members are now. Without seeds, a new Raft node would found a cluster. */
  public void reseed(List<String> addresses) {
    if (!addresses.isEmpty()) {
      seeds = addresses.stream().map(this::memberAddress).toList();
    }
  }

  public void found(ClusterId cluster) {
    sought = Optional.of(cluster);
    change(() -> memberId().compose(id -> {
      Storage storage = storage();
      return storage.found(cluster, founder(id))
        .compose(founded -> start(id, durable ? storage() : storage, List.of()));
    }));
  }

  private void foundAnew(Replica<M> own, RollCall roll, String why) {
    host.log(Env.Level.WARNING, "this node is bootstrapping group '" + name + "' again from its own log: " + why);
    ClusterId next = lostMajority.next(own, roll);
    sought = Optional.of(next);
    refounding = true;
    replica = Optional.empty();
    change(() -> own.node().stop().compose(stopped -> own.storage().passedTo(next))
      .compose(storage -> storage.found(next, founder(own.id()))
        .compose(founded -> start(own.id(), storage, List.of()))));
  }

  /** Gives up a replica in memory. The next roll call finds the cluster to join. */
  public void abandon(String why) {
    replica.filter(own -> !durable && !closed).ifPresent(own -> {
      host.log(Env.Level.WARNING, "this node is rejoining group '" + name + "' as a new member: " + why);
      replica = Optional.empty();
      change(() -> depart(own, timing.answer()));
    });
  }

  /**
   * Gives up a replica in memory, but only after its removal is committed, so that the remaining voters have all that
   * it has acknowledged. {@link #abandon} stops a replica after a timeout even if the other members lag. The request
   * may fail, so call this again for as long as the reason applies.
   */
  public void withdraw(String why) {
    replica.filter(own -> !durable && !closed && withdrawal.isEmpty()).ifPresent(own -> {
      if (own.configuration().everybody().stream().allMatch(member -> member.id().equals(own.id()))) {
        abandon(why);
        return;
      }
      withdrawal = Optional.of(why);
      own.node().remove(own.id()).onComplete(removal -> host.env().execute(() -> {
        withdrawal = Optional.empty();
        replica.filter(same -> removal.succeeded() && same.equals(own)).ifPresent(removed -> abandon(why));
      }));
    });
  }

  private Future<Void> depart(Replica<M> own, long millis) {
    boolean missed = own.inContact() && !durable;
    return (missed ? own.node().leave(millis) : own.node().stop()).otherwiseEmpty();
  }

  private void change(Supplier<Future<Void>> step) {
    Future<Void> earlier = transition;
    Promise<Void> done = Promise.promise();
    transition = done.future();
    earlier.compose(over -> step.get()).onComplete((changed, cause) -> host.env().execute(() -> {
      if (cause != null) {
        failure = String.valueOf(cause.getMessage());
        releaseFolder();
        host.log(Env.Level.WARNING, "the replica of group '" + name + "' cannot start: " + failure);
      }
      nextCall = host.env().now() + (cause == null ? 0 : timing.nodeTimeout());
      refounding = false;
      done.complete();
      guardFolder();
      confirm();
      owner.changed();
    }));
  }

  private Future<Void> start(String id, Storage storage, List<String> addresses) {
    seeds = addresses.stream().map(this::memberAddress).toList();
    RaftOptions options = timing.raftOptions().setNodeId(id).setAddress(memberAddress(self.useAddress()))
      .setMaxVoters(self.options().getMaxVoters()).setZone(self.options().getZone()).setTailBytes(LOG_BYTES)
      .setMaxCommandBytes(self.binding().maxCommandBytes())
      .setSnapshots(new SnapshotOptions().setLogBytes(LOG_BYTES));
    owner.tune(options);
    Replica<M> own = new Replica<>(host.env(), timing, owner.newMachine(), storage,
      machines -> host.serve(name, options, storage, machines, () -> seeds,
        durable ? self.folder()::check : (address, peer) -> peer));
    replica = Optional.of(own);
    if (durable) {
      self.folder().open(own, marked -> retire(own, marked));
    }
    lostMajority.regained(own);
    own.node().onEvent(event -> host.env().execute(() -> happened(own, event)));
    own.node().ended().onFailure(cause -> replica.filter(own::equals).ifPresent(failed -> {
      failure = String.valueOf(cause.getMessage());
      replica = Optional.empty();
      releaseFolder();
    }));
    return own.node().start();
  }

  private void releaseFolder() {
    if (durable) {
      self.folder().release();
    }
  }

  private void retire(Replica<M> own, Future<Void> marked) {
    replica = Optional.empty();
    change(() -> own.node().stop().otherwiseEmpty().compose(stopped -> marked));
    host.env().execute(owner::changed);
  }

  private void happened(Replica<M> own, RaftEvent event) {
    if (!replica.equals(Optional.of(own)) || closed) {
      return;
    }
    if (event instanceof RaftEvent.Removed) {
      abandon(withdrawal.orElse(
        "the other nodes considered this node dead. If it was only slow, raise option 'nodeTimeout'"));
    } else if (event instanceof RaftEvent.StateMachineFailed failed) {
      abandon("its state machine has failed: " + failed.cause());
    } else if (event instanceof RaftEvent.LeaderChanged) {
      guardFolder();
      confirm();
    } else if (event instanceof RaftEvent.ConfigurationChanged) {
      self.fates().know(durable ? Configuration.NONE : own.configuration());
      if (own.inDoubt() && own.node().state().isLeader()) {
        surveySoon();
      }
      owner.changed();
    }
  }

  private String newMemberId() {
    return self.id() + "." + ++replicas;
  }

  private Future<String> memberId() {
    String unused = newMemberId();
    return durable ? storage().owner().map(hard -> hard.server().name()).map(id -> id.isEmpty() ? unused : id)
      : Future.succeededFuture(unused);
  }

  private Storage storage() {
    return durable ? host.dataFolder() : Storage.inMemory();
  }

  private Member founder(String id) {
    return new Member(id, memberAddress(self.address()), MemberRole.VOTER)
      .in(1 + host.env().random().nextLong(ServerId.LARGEST_INCARNATION));
  }

  private String memberAddress(String nodeAddress) {
    return nodeAddress + GroupName.path(name);
  }

  /** Ends the replica; one in memory passes its vote on first. */
  public Future<Void> leave(long millis) {
    closed = true;
    Future<Void> folderClosed = durable ? self.folder().close() : Future.succeededFuture();
    return transition.compose(over -> replica.map(own -> depart(own, millis)).orElse(Future.succeededFuture()))
      .compose(departed -> folderClosed);
  }
}
