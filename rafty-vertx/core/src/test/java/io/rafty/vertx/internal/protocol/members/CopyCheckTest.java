package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Role;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Server 'a' starts at another address than at-a, its address in the log: it has moved, or it is a copy. */
class CopyCheckTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final CoreBench server = CoreBench
    .of(options -> options.setAddress("elsewhere"), List.of("a", "b", "c"), 1, 1).pass(0);

  private Ready.SendJoin question() {
    return (Ready.SendJoin) server.taken().stream().filter(each -> each instanceof Ready.SendJoin join
      && join.address().equals("at-a")).findFirst().orElseThrow();
  }

  /** Otherwise it would break the promises of the original. */
  @Test
  void aCopyNeitherVotesNorCampaignsNorStoresAnything() {
    assertFalse(server.wins(2, "b", 1, 1), "it may be a copy");
    server.answersAt("at-a", CoreBench.ME);
    assertEquals(Reason.WRONG_SERVER, server.refusal(server.vote(3, "b", 1, 1)).reason());
    assertEquals(Reason.WRONG_SERVER, server.refusal(server.append(3, "b", 1, 1, 1)).reason());
    for (int beat = 0; beat < 100; beat++) {
      server.passToDeadline().answersAt("at-a", CoreBench.ME);
    }
    assertEquals(List.of(), server.sync().votesAsked());
    assertTrue(server.note().contains("this server is a copy"), server.note());
    assertEquals(Role.LEARNER, server.core().state().role());
  }

  @Test
  void aServerHasMovedIfNobodyAnswersAtItsOldAddress() {
    server.core().lost(server.now(), question());
    assertTrue(server.wins(2, "b", 1, 1));
  }

  @Test
  void aServerHasMovedIfAnotherOneAnswersAtItsOldAddress() {
    server.answersAt("at-a", CoreBench.server("b"));
    assertTrue(server.wins(2, "b", 1, 1));
  }

  /** A host can have two names. */
  @Test
  void aServerThatReachesItselfIsNoCopy() {
    Ready.SendJoin question = question();
    server.core().receive(server.now(), 1, question.message());
    server.core().answered(server.now(), question, ((Ready.JoinReply) server.turn().reply(1)).response());
    assertTrue(server.wins(2, "b", 1, 1));
  }

  /** The original has made promises that the copy does not know. */
  @Test
  void aCopyDoesNotReplaceItsOriginalWhenThatIsDown() {
    server.answersAt("at-a", CoreBench.ME);
    server.pass(100 * TIMEOUT).pass(TIMEOUT);
    assertEquals(List.of(), server.votesAsked());
    assertEquals(Reason.WRONG_SERVER, server.refusal(server.vote(2, "b", 1, 1)).reason());
  }

  /** Otherwise others would take it for the original, and request votes from it. */
  @Test
  void aCopyDoesNotClaimTheIdentityOfItsOriginal() {
    server.answersAt("at-a", CoreBench.ME);
    server.core().receive(server.now(), 1,
      new JoinRequest(CoreBench.CLUSTER, CoreBench.server("b"), "at-b", List.of()));
    assertNotEquals(CoreBench.ME, ((Ready.JoinReply) server.turn().reply(1)).response().server());
  }

  /** Otherwise it would claim the identity if it restarts while the original is down. */
  @Test
  void aCopyIsStillACopyAfterARestart() {
    server.answersAt("at-a", CoreBench.ME).sync();
    CoreBench again = server.crashed();
    again.pass(100 * TIMEOUT).pass(TIMEOUT);
    assertEquals(List.of(), again.votesAsked());
    assertEquals(Reason.WRONG_SERVER, again.refusal(again.vote(2, "b", 1, 1)).reason());
    assertTrue(again.note().startsWith("this server is a copy"));
  }

  /** The others may have votes and entries from the original that this process does not know. */
  @Test
  void aCandidateThatTurnsOutToBeACopyIsNotElected() {
    List<Ready.SendVote> asked = server.campaign();
    server.sync().pass(TIMEOUT).answersAt("at-a", CoreBench.ME);
    asked.forEach(each -> server.answer(each, each.message().term(), true));
    assertFalse(server.core().isLeader());
  }

  /** The folder was moved by copying it, and the old machine is switched on again. */
  @Test
  void aServerAsksAtTheAddressThatTheLeaderReportsForIt() {
    CoreBench old = CoreBench.of(List.of("a", "b", "c"), 1, 1);
    Configuration cluster = old.core().state().configuration();
    old.pass(100 * TIMEOUT);
    Ready.SendJoin introduction = (Ready.SendJoin) old.taken().stream().filter(Ready.SendJoin.class::isInstance)
      .findFirst().orElseThrow();
    old.core().answered(old.now(), introduction, new JoinResponse(CoreBench.server("b"), Standing.ID_IN_USE,
      cluster.with(cluster.member("a").orElseThrow().at("elsewhere")), 1, "at-b", List.of()));
    old.passToDeadline().answersAt("elsewhere", CoreBench.ME);
    assertTrue(old.note().contains("this server is a copy"), old.note());
  }

  /** Its vote may be the one that is missing to elect a leader. */
  @Test
  void aServerThatHasMovedVotesAlthoughAStrangerAnswersAtItsOldAddress() {
    CoreBench moved = CoreBench.of(options -> options.setAddress("at-new"), List.of("a", "b", "c"), 5, 1, 2, 5);
    for (int i = 0; i < 100; i++) {
      moved.passToDeadline().taken().forEach(each -> {
        if (each instanceof Ready.SendJoin join && join.address().equals("at-a")) {
          moved.core().answered(moved.now(), join, new JoinResponse(CoreBench.server("x"), Standing.NOT_LEADER,
            new Configuration("other", List.of()), Long.MAX_VALUE, "", List.of()));
        }
      });
    }
    assertTrue(moved.wins(6, "b", 3, 5));
  }

  /** It could not reach its original when it started. */
  @Test
  void aLeaderThatTurnsOutToBeACopyStepsDown() {
    server.elected();
    assertTrue(server.core().isLeader());
    for (int beat = 0; beat < 100 && server.core().isLeader(); beat++) {
      server.passToDeadline().answersAt("at-a", CoreBench.ME).appendsTo("b").forEach(server::stored);
    }
    assertFalse(server.core().isLeader());
    assertThrows(RejectedException.class, () -> server.propose(CoreBench.entry(1, 1).data()));
  }

  /** A whole machine was copied with its settings: the copy's own address leads to the original. */
  @Test
  void aCopyWithTheAddressOfItsOriginalIsDetectedToo() {
    Configuration cluster = new Configuration(CoreBench.CLUSTER, List.of(CoreBench.member("a", MemberRole.VOTER, 0)));
    Replica copy = new Replica(new RaftOptions().setNodeId("a").setAddress("at-a"), new RecoveredLog(
      new HardState(CoreBench.ME, CoreBench.CLUSTER, 1, ServerId.NONE), 1, List.of(new TermRun(1, 1)),
      List.of(new LogEntry(1, 1, EntryType.CONFIGURATION, cluster.toBuffer()))), Optional.empty(), 0,
      new SplittableRandom(1), 0);
    new CopyCheck(copy, new ServerIdentityProber(copy), new Leaving(copy, true), 1)
      .answered("at-a", new JoinResponse(CoreBench.ME, Standing.ID_IN_USE, cluster, 1, "", List.of()));
    assertNotEquals(CoreBench.ME, copy.self());
  }

  @Test
  void theOriginalRejectsTheCopyAndKeepsItsAddress() {
    CoreBench original = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");
    original.core().receive(original.now(), 1,
      new JoinRequest(CoreBench.CLUSTER, CoreBench.ME, "elsewhere", List.of()));
    assertEquals(Standing.ID_IN_USE, ((Ready.JoinReply) original.turn().reply(1)).response().standing());
    original.leads(2 * TIMEOUT, "b", "c");
    assertEquals("at-a", original.core().state().configuration().member("a").orElseThrow().address());
  }

  private static void hears(CoreBench bench, String address, String id, Standing standing, Configuration members) {
    JoinRequest question = new JoinRequest(CoreBench.CLUSTER, CoreBench.ME, "at-a", List.of());
    bench.core().answered(bench.now(), new Ready.SendJoin(address, question),
      new JoinResponse(CoreBench.server(id), standing, members, 1, "at-b", List.of()));
  }

  private String noteAfter(String id, Standing standing) {
    hears(server, "at-" + id, id, standing, server.core().state().configuration());
    return server.note();
  }

  @Test
  void aCopyStopsLeadingTheMomentThatItsOriginalAnswers() {
    assertTrue(server.elected().core().isLeader());
    noteAfter("a", Standing.ID_IN_USE);
    assertFalse(server.core().isLeader());
  }

  @Test
  void aCopyStopsCampaigningTheMomentThatItsOriginalAnswers() {
    server.campaign();
    assertEquals(Role.CANDIDATE, server.core().state().role());
    noteAfter("a", Standing.ID_IN_USE);
    assertEquals(Role.LEARNER, server.core().state().role());
  }

  @Test
  void atFirstAServerAsksOnlyAtItsAddressInTheLog() {
    assertEquals(List.of("at-a"), server.taken().stream().map(Ready.Send::address).toList());
  }

  /** The whole machine may have been copied. */
  @Test
  void aRestartedServerAsksAtItsAddressAlthoughItHasNotMoved() {
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("at-a"), new RecoveredLog(
      server.diskState(), 1, List.of(new TermRun(1, 1)),
      List.of(new LogEntry(1, 1, EntryType.CONFIGURATION, server.core().state().configuration().toBuffer()))),
      Optional.empty(), 0, new SplittableRandom(1), 0);
    core.tick(0);
    assertEquals(List.of("at-a"), core.drain().sends().stream().map(Ready.Send::address).toList());
  }

  /** A server at at-a that the leader has refused, because it knows this live member. */
  private static CoreBench refusedFor(String address, long incarnation) {
    CoreBench old = CoreBench.of(List.of("a", "b", "c"), 1, 1).pass(100 * TIMEOUT);
    hears(old, "at-b", "b", Standing.ID_IN_USE,
      old.core().state().configuration().with(CoreBench.member("a", MemberRole.VOTER, 0).at(address).in(incarnation)));
    return old;
  }

  private static boolean claimsItsIdentity(CoreBench bench) {
    bench.core().receive(bench.now(), 1, new JoinRequest(CoreBench.CLUSTER, CoreBench.ME, "elsewhere", List.of()));
    return ((Ready.JoinReply) bench.turn().reply(1)).response().standing() == Standing.ID_IN_USE;
  }

  /** Otherwise both processes could give the identity up. */
  @Test
  void aServerDoesNotClaimItsIdentityWhileTheLeaderMayKnowItElsewhere() {
    CoreBench old = refusedFor("elsewhere", 1);
    hears(old, "at-c", "c", Standing.NOT_LEADER, old.core().state().configuration());
    assertFalse(claimsItsIdentity(old));
    hears(old, "elsewhere", "x", Standing.FRESH, Configuration.NONE);
    assertTrue(claimsItsIdentity(old), "a stranger is there");
    assertTrue(claimsItsIdentity(refusedFor("elsewhere", 2)), "the leader knows another incarnation");
    assertTrue(claimsItsIdentity(refusedFor("at-a", 1)), "the leader knows this very process");
  }

  @Test
  void aServerWhoseNewAddressIsRefusedSaysWhatToDo() {
    assertEquals("telling the others the new address elsewhere", noteAfter("c", Standing.NOT_LEADER));
    assertTrue(noteAfter("b", Standing.ID_IN_USE).endsWith("an id and an empty data folder of its own"));
    assertTrue(noteAfter("b", Standing.ADDRESS_IN_USE).startsWith("another member is running at elsewhere"));
  }

  @Test
  void aServerWithTwoNamesSaysThatTheOldOneIsStillUsed() {
    noteAfter("a", Standing.NOT_LEADER);
    assertTrue(noteAfter("b", Standing.ID_IN_USE).contains("still reach this server at its old address"));
  }
}
