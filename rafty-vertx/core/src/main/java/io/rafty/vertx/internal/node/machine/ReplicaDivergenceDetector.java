package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.internal.health.CommandOutcomeChecksum;
import io.rafty.vertx.internal.health.MemberReportBuilder;
import io.rafty.vertx.internal.health.PeerQuestion;
import io.rafty.vertx.internal.health.ReplicaComparison;
import io.rafty.vertx.internal.health.StateFingerprint;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.events.NodeEventPublisher;
import io.rafty.vertx.internal.node.snapshots.SnapshotCoordinator;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.AppliedState;
import io.rafty.vertx.internal.protocol.raft.Beat;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Compares this server's state with the state of the other servers. While commands are being applied, the leader
 * requests the fingerprint of each live member once per election timeout, or every five timeouts for a group. An idle
 * cluster sends nothing. If any fingerprints differ, the next request contains all of them, so that each server can
 * assess its own current state.
 *
 * <p>A server stops serving if both the leader and the server itself find that it is outvoted. Only the leader knows
 * the current voters and which fingerprints are recent, and only the server knows its current state.
 *
 * <p>A member that responds without a fingerprint is left out of the comparison.
 */
final class ReplicaDivergenceDetector {

  private static final String OWN = "fingerprint";
  private static final String SETTLED = "settled";
  private static final String SERVING = "serving";
  /**
   * Groups whose replicas agree are compared only once per this many election timeouts, because a server may have
   * thousands of groups.
   */
  private static final int GROUP_INTERVAL_TIMEOUTS = 5;

  private final NodeContext context;
  private final RaftCore core;
  private final Optional<CommandOutcomeChecksum> checksum;
  private final StateDigests digests;
  private final Inspection inspection;
  private final NodeEventPublisher events;
  private final FailedMachine failedMachine;
  private final SnapshotCoordinator snapshots;
  private final Supplier<String> schemaIds;
  private final Runnable stopServing;
  /** The latest fingerprints of the other members. They are kept only while the state of some server differs. */
  private Map<String, StateFingerprint> others = new HashMap<>();
  /** The members that were outvoted in this leader's last comparison. */
  private List<String> outvoted = List.of();
  private List<String> live = List.of();
  /** The entry at which all live members agreed; 0 if they must be asked again. */
  private long agreedAt;
  private long askedInTerm;
  private long next;
  private boolean asking;
  private boolean told;

  ReplicaDivergenceDetector(NodeContext context, RaftCore core, StateDigests digests, Inspection inspection,
                            NodeEventPublisher events, FailedMachine failedMachine, SnapshotCoordinator snapshots,
                            Supplier<String> schemaIds, Runnable stopServing) {
    this.context = context;
    this.core = core;
    this.checksum = context.machine().checksum();
    this.digests = digests;
    this.inspection = inspection;
    this.events = events;
    this.failedMachine = failedMachine;
    this.snapshots = snapshots;
    this.schemaIds = schemaIds;
    this.stopServing = stopServing;
  }

  void describe(MemberReportBuilder report) {
    boolean failed = core.appliedState().failedAt() > 0;
    Optional<AppliedState.Cure> cure = failed ? Optional.of(core.appliedState().cure()) : Optional.empty();
    report.machine(own(), core.appliedState().failedUpTo(), cure, failed && failedMachine.hasIncompatibleCode());
  }

  /** This server's fingerprint; empty if it compares nothing. */
  private Optional<StateFingerprint> own() {
    Optional<StateFingerprint> own = checksum.filter(sum -> !sum.isEmpty())
      .map(sum -> sum.fingerprint(core.lastApplied(), digests.recent(core.lastApplied()))
        .withSchemaIds(schemaIds.get()));
    if (digests.wanted()) {
      context.wake();
    }
    return own;
  }

  /** Responds to the leader's request. */
  JsonObject answer(PeerQuestion.Comparison question) {
    question.fingerprints().ifPresent(all -> others = new HashMap<>(all));
    Optional<StateFingerprint> mine = own();
    boolean isNamed = question.outvoted().contains(self());
    conclude(mine, any -> isNamed);
    JsonObject answer = new JsonObject().put(SETTLED, digests.isSettled(core.lastApplied())).put(SERVING, isServing());
    mine.ifPresent(present -> answer.put(OWN, present.toJson()));
    return answer;
  }

  private String self() {
    return context.options().getNodeId();
  }

  /** False if this server's state is out of use, or about to be replaced. It then counts for no majority. */
  private boolean isServing() {
    AppliedState state = core.appliedState();
    return !state.isStopped() && !state.awaitsState() && !state.isRestoring();
  }

  /**
   * Compares the fingerprints, and acts on any divergence. Returns true if all replicas agree.
   *
   * @param counts selects the servers that may outvote another
   */
  private boolean conclude(Optional<StateFingerprint> mine, Predicate<String> counts) {
    String self = self();
    others.remove(self);
    Map<String, StateFingerprint> all = new HashMap<>(others);
    mine.ifPresent(present -> all.put(self, present));
    ReplicaComparison comparison = new ReplicaComparison(all, core.state().configuration());
    Map<String, Long> diverged = comparison.diverged();
    outvoted = diverged.keySet().stream().filter(id -> comparison.outvotedAt(id, counts).isPresent()).toList();
    if (outvoted.contains(self) && isServing()) {
      core.appliedState().outvote(comparison.outvotedAt(self, counts).orElseThrow());
      stopServing.run();
    }
    events.diverged(diverged);
    comparison.needsNewerVersion(self).ifPresentOrElse(failedMachine::outdated,
      () -> comparison.entryForNewLabel(self).ifPresent(this::markDiverged));
    if (diverged.isEmpty()) {
      core.appliedState().compared(Map.of());
    } else if (comparison.hasMajority()) {
      core.appliedState().compared(all.keySet().stream().collect(Collectors.toMap(id -> id, diverged::containsKey)));
    } else {
      core.appliedState().comparedWithoutMajority();
    }
    return diverged.isEmpty();
  }

  /**
   * Labels this server's state as diverged. A restart may fix an in-memory state, but an on-disk state stays diverged,
   * so a snapshot must store its label.
   */
  private void markDiverged(long index) {
    checksum.orElseThrow().markDivergedAt(index, self());
    if (context.machine().outlivesRestarts()) {
      snapshots.request().onSuccess(SnapshotStore.Reader::close);
    }
  }

  /** When {@link #tick} must be called next. */
  long deadline() {
    boolean due = agreedAt != core.lastApplied() && !asking && core.isLeader() && checksum.isPresent()
      && !checksum.get().isEmpty();
    return due ? next : Long.MAX_VALUE;
  }

  void tick(long now) {
    List<String> alive = core.liveFollowers();
    if (!alive.equals(live)) {
      live = alive;
      agreedAt = 0;
      next = Math.max(next, now + context.options().getMinElectionTimeout());
    }
    if (now >= deadline()) {
      next = now + context.options().getMaxElectionTimeout();
      askAll();
    }
  }

  private void askAll() {
    Map<String, StateFingerprint> known = new LinkedHashMap<>(others);
    if (!others.isEmpty()) {
      own().ifPresent(mine -> known.put(self(), mine));
    }
    boolean first = askedInTerm != core.term();
    askedInTerm = core.term();
    // the followers may still have to learn that all agree
    told = first || !known.isEmpty();
    PeerQuestion question =
      first ? PeerQuestion.Comparison.FIRST : new PeerQuestion.Comparison(Optional.of(known), outvoted);
    Configuration configuration = core.state().configuration();
    Map<String, Future<JsonObject>> answers = new TreeMap<>();
    live.stream().flatMap(id -> configuration.member(id).stream()).filter(member -> !member.role().witnesses())
      .forEach(member -> answers.put(member.id(), inspection.ask(member, core.clusterId(), question)));
    asking = true;
    context.back(Future.join(List.copyOf(answers.values())), all -> onResponses(answers), some -> onResponses(answers));
  }

  /**
   * Compares the responses. A diverged member that does not respond keeps its last fingerprint, because stopping a
   * member does not fix its state. But that fingerprint outvotes nobody, because the member may have been repaired.
   */
  private void onResponses(Map<String, Future<JsonObject>> answers) {
    asking = false;
    long index = core.lastApplied();
    boolean complete = !told && digests.isSettled(index);
    Set<String> serving = new HashSet<>(isServing() ? Set.of(self()) : Set.of());
    for (Map.Entry<String, Future<JsonObject>> each : answers.entrySet()) {
      if (each.getValue().failed()) {
        complete = false;
        continue;
      }
      JsonObject answer = each.getValue().result();
      Optional<StateFingerprint> theirs =
        answer.getValue(OWN) instanceof JsonObject json ? StateFingerprint.read(json) : Optional.empty();
      others.compute(each.getKey(), (id, before) -> theirs.orElse(null));
      if (!Boolean.FALSE.equals(answer.getValue(SERVING))) {
        serving.add(each.getKey());
      }
      complete &= !Boolean.FALSE.equals(answer.getValue(SETTLED))
        && theirs.map(StateFingerprint::index).orElse(index) == index;
    }
    agreedAt = 0;
    List<String> named = outvoted;
    if (conclude(own(), id -> core.isLeader() && serving.contains(id))) {
      others.clear();
      agreedAt = complete ? index : 0;
      if (!told && Beat.of(context.options()).shared()) {
        next += (GROUP_INTERVAL_TIMEOUTS - 1) * context.options().getMaxElectionTimeout();
      }
    } else if (!named.containsAll(outvoted)) {
      // an outvoted follower keeps serving until the next request
      next = context.now();
    }
    context.wake();
  }
}
