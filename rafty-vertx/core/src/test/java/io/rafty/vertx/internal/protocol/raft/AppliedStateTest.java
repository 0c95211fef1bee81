package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.members.MemberManager;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Tests how the follower 'a' reports and handles the progress of its state machine. Its log has a configuration and
 * three commands.
 */
class AppliedStateTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final CoreBench server = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1, 1, 1);
  private final AppliedState state = server.core().appliedState();

  /** Admission depends on the backlog, and a restore takes no longer because its snapshot covers many entries. */
  @Test
  void theBacklogHasOnlyTheEntriesThatAreAppliedOneByOne() {
    server.append(1, "b", 4, 1, 3);
    state.appliedTo(1);
    assertEquals(List.of(3L, 2L), List.of(state.backlog(), state.committedBacklog()));

    server.core().snapshots().installed(7, new SnapshotMeta(100, 1, server.core().state().configuration(), 1));
    server.core().drain();
    server.core().persisted(server.now());
    server.core().receive(server.now(), 8, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 1, CoreBench.server("b"),
      100, 1, List.of(CoreBench.entry(101, 1), CoreBench.entry(102, 1)), 100));

    assertEquals(List.of(2L, 0L), List.of(state.backlog(), state.committedBacklog()));
  }

  private static LogEntry noOp(long index) {
    return new LogEntry(index, 1, EntryType.NO_OP, Buffer.buffer());
  }

  @Test
  void itKnowsWhetherCommandsAreLeftToApply() {
    server.append(1, "b", 4, 1, 4);
    assertTrue(state.hasCommandsToApply(), "entries that are only on the disk may be commands");
    state.appliedTo(4);
    assertFalse(state.hasCommandsToApply());
    server.append(1, "b", 4, 1, 4, noOp(5));
    assertFalse(state.hasCommandsToApply());
    server.append(1, "b", 5, 1, 4, CoreBench.entry(6, 1));
    assertTrue(state.hasCommandsToApply());
  }

  @Test
  void aCommandBehindManyOtherEntriesIsNotOverlooked() {
    CoreBench small = CoreBench.of(options -> options.setMaxEntriesPerAppend(2), List.of("a", "b", "c"), 1, 1);
    small.append(1, "b", 1, 1, 1, noOp(2), noOp(3), CoreBench.entry(4, 1));
    small.core().appliedState().appliedTo(1);
    assertTrue(small.core().appliedState().hasCommandsToApply());
  }

  @Test
  void itsAcknowledgementsNameAnApplyDelayThatIsWorthMentioning() {
    state.delay(1);
    assertEquals(0, server.appendAnswer(server.append(1, "b", 4, 1, 4)).applyDelay());
    state.delay(5 * TIMEOUT);
    assertEquals(5 * TIMEOUT, server.appendAnswer(server.append(1, "b", 4, 1, 4)).applyDelay());
  }

  /** If such a server became the leader, it would keep all callers waiting. */
  @Test
  void aServerThatIsFarBehindLetsTheOthersCampaignFirst() {
    state.delay(5 * TIMEOUT);
    server.append(1, "b", 4, 1, 4);
    assertTrue(server.core().deadline() > server.now() + TIMEOUT);
    server.core().disconnected(server.now(), "b");
    assertEquals(List.of(), server.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL).votesAsked());
    assertEquals(2, server.pass(TIMEOUT).votesAsked().size());
  }

  /** The entries would be applied on top of a state that already contains them. */
  @Test
  void aServerWithAQuarantinedStateTakesNoEntriesBeforeASnapshot() {
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("at-a"),
      new RecoveredLog(new HardState(CoreBench.ME, CoreBench.CLUSTER, 1, ServerId.NONE), 0, List.of(), List.of()),
      Optional.empty(), 0, new SplittableRandom(1), 0);
    core.appliedState().awaitState();
    core.answered(0, new Ready.SendJoin("at-b", new JoinRequest("", CoreBench.ME, "at-a", List.of())), new JoinResponse(
      CoreBench.server("b"), JoinResponse.Standing.ACCEPTED, server.core().state().configuration(), 1, "at-b",
      List.of()));
    core.receive(0, 7, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 1, CoreBench.server("b"), 0, 0,
      List.of(CoreBench.entry(1, 1)), 1));
    assertEquals(List.of(new Ready.AppendReply(7, new AppendEntriesResponse(1, false, 0, 0, 1))),
      core.drain().replies());
    assertEquals(0, core.lastIndex());
    assertTrue(described(core, new HealthConditions((kind, subject, detail, figure) -> { }))
      .detail(HealthConditionKind.RESTORING_SNAPSHOT, "").startsWith("waiting for the leader's snapshot"));
  }

  private static HealthConditions described(RaftCore core, HealthConditions conditions) {
    core.describe(conditions);
    return conditions;
  }

  /** Skipping is only safe for an entry that is known to be the cause. */
  @Test
  void aFailureNamesItsEntriesAndOffersToSkipOnlyASingleEntry() {
    HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) -> { });
    state.fail(server.now(), 2, 4, "why");
    assertEquals(List.of("2-4"),
      described(server.core(), conditions).subjects(HealthConditionKind.STATE_MACHINE_FAILED));
    assertFalse(server.note().contains("rafty skip"), server.note());
    state.fail(server.now(), 3, 3, "why");
    assertEquals(List.of("3"), described(server.core(), conditions).subjects(HealthConditionKind.STATE_MACHINE_FAILED));
    assertTrue(server.note().contains("rafty skip"), server.note());
  }

  /** The leader fails at entry 3, and nobody takes over. An operator asks to skip the entry. */
  private long skipAfterExamination(long examinedTerm, Optional<String> objection) {
    server.elected().followedBy("b", "c");
    state.appliedTo(2);
    state.fail(server.now(), 3, 3, "why");
    state.examined(examinedTerm, objection);
    long call = server.leads(3 * TIMEOUT, "b", "c").request(CommandRequest.Kind.CHANGE, MemberManager.skipRequest(3));
    server.leads(3 * TIMEOUT, "b", "c");
    return call;
  }

  @Test
  void anEntryIsSkippedIfTheLeaderHasFoundNoObjection() {
    skipAfterExamination(2, Optional.empty());
    assertEquals(List.of(3L), state.decided());
  }

  /** Another leader may have applied and acknowledged the entry since. */
  @Test
  void anExaminationFromAnEarlierTermAllowsNoSkip() {
    skipAfterExamination(1, Optional.empty());
    assertEquals(List.of(), state.decided());
  }

  @Test
  void anEntryIsNotSkippedAgainstAnObjection() {
    long call = skipAfterExamination(2, Optional.of("server 'b' has acknowledged it"));
    assertTrue(server.refusal(call).getMessage().contains("server 'b' has acknowledged it"));
    assertEquals(List.of(), state.decided());
  }

  /** Another version may have applied and acknowledged the entry, and in a batch any entry may be the cause. */
  @Test
  void aFailedLeaderAdvisesCallersToSkipOnlyASingleEntryThatNoUpgradeCanApply() {
    server.elected();
    state.failAt(2, 4, "why", AppliedState.Cure.REPAIR);
    assertFalse(state.refusal().getMessage().contains("rafty skip"));
    state.failAt(3, 3, "why", AppliedState.Cure.UPGRADE);
    assertFalse(state.refusal().getMessage().contains("rafty skip"));
    state.failAt(3, 3, "why", AppliedState.Cure.REPAIR);
    state.explainRefusals("a NullPointerException");
    assertTrue(state.refusal().getMessage().endsWith("rafty skip. Cause: a NullPointerException"));
  }

  /** Later leaders decide by these records whether an entry may have been acknowledged. */
  @Test
  void aFailedServerRecordsItsFailureInTheTermThatItLeadsAndInEachLaterOne() {
    Buffer record = Buffer.buffer("failed at entry 3");
    server.elected().followedBy("b", "c").core().recordFailure(record);
    assertEquals(List.of(new LogEntry(6, 2, EntryType.NO_OP, record)), server.turn().writing().orElseThrow().entries());
    server.sync().append(3, "b", 6, 2, 0);
    server.sync().elected();
    assertEquals(List.of(new LogEntry(7, 4, EntryType.NO_OP, record)), server.writing().orElseThrow().entries());
  }

  @Test
  void aFailedServerThatOwesItsRecordTakesOverWhenItIsAsked() {
    state.fail(server.now(), 1, 1, "why");
    state.owesRecord(true);
    server.core().receive(server.now(), 7, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 1, CoreBench.server("b"),
      4, 1, List.of(), 0, true, 1));
    assertEquals(2, server.turn().votesAsked().size());
  }

  /** A recovered log reports only its last two configurations. */
  @Test
  void aSnapshotNamesAnOlderConfigurationThatTheReplayHasReached() {
    Configuration first = server.core().state().configuration();
    Configuration later = first.with(CoreBench.member("l", MemberRole.LEARNER, 0));
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("at-a"), new RecoveredLog(
      server.diskState(), 4, List.of(new TermRun(1, 1)), List.of(configuration(3, later), configuration(4, later))),
      Optional.empty(), 0, new SplittableRandom(1), 0);
    core.appliedState().wasCommitted(99);
    assertEquals(4, core.applicable(), "no more is committed than the log has");
    core.appliedState().reached(CoreBench.run(configuration(1, first)));
    core.appliedState().appliedTo(2);
    assertEquals(new SnapshotMeta(2, 1, first, 1), core.snapshots().next());
  }

  private static LogEntry configuration(long index, Configuration members) {
    return new LogEntry(index, 1, EntryType.CONFIGURATION, members.toBuffer());
  }

  @Test
  void aFailureIsReportedOnce() {
    List<String> events = new ArrayList<>();
    HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) -> events.add(subject));
    state.fail(server.now(), 3, 3, "why");
    server.core().describe(conditions);
    server.core().describe(conditions);
    assertEquals(List.of("3"), events);
  }
}
