package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.JoinRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers join the cluster of the leader 'a' on their own, and leave again. The cluster must survive that. */
class NewcomersTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final List<String> alive = new ArrayList<>(List.of("b", "c"));
  private CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");

  private void joins(String id) {
    joins(id, false);
  }

  private void joins(String id, boolean witness) {
    ServerId server = CoreBench.server(id);
    JoinRequest request = new JoinRequest("", server, "at-" + id, List.of("at-" + id), 0, witness, 0, true, "", false);
    alive.add(id);
    for (int ask = 0; ask < 5; ask++) {
      leader.core().receive(leader.now(), 9000, request);
      leader.turn().answersAt("at-" + id, server);
      leads(200);
    }
  }

  private void leads(long millis) {
    leader.leads(millis, alive.toArray(String[]::new));
  }

  private List<String> voters() {
    return leader.core().state().configuration().voters();
  }

  /** Pods get a new id each time. The third one once cost a cluster of three its majority. */
  @Test
  @Tag("full")
  void serversThatJoinAndLeaveDoNotRemainAsDeadVoters() {
    for (int pod = 0; pod < 20; pod++) {
      joins("pod" + pod);
      leads(5 * TIMEOUT);
      alive.remove("pod" + pod);
      leads(2 * TIMEOUT);
      assertTrue(leader.core().isLeader(), "after pod " + pod + ": " + voters());
    }
    assertTrue(voters().containsAll(List.of("a", "b", "c")), voters()::toString);
    assertTrue(voters().size() <= 5, voters()::toString);
  }

  @Test
  void manyNewServersDoNotOutvoteTheFirstThree() {
    for (int pod = 0; pod < 6; pod++) {
      joins("pod" + pod);
    }
    leads(5 * TIMEOUT);
    assertEquals(5, voters().size(), voters()::toString);
    alive.removeIf(id -> id.startsWith("pod"));
    leads(30 * TIMEOUT);
    assertTrue(leader.core().isLeader());
  }

  /** Each is down for half a minute, and up again before the next one restarts. */
  @Test
  @Tag("full")
  void restartedServersGetTheirVotesBack() {
    for (int pod = 0; pod < 6; pod++) {
      joins("pod" + pod);
    }
    leads(5 * TIMEOUT);
    for (String restarted : List.of("b", "c")) {
      alive.remove(restarted);
      leads(30 * TIMEOUT);
      alive.add(restarted);
      leads(30 * TIMEOUT);
    }
    assertTrue(voters().containsAll(List.of("a", "b", "c")), voters()::toString);
    alive.removeIf(id -> id.startsWith("pod"));
    leads(60 * TIMEOUT);
    assertTrue(leader.core().isLeader(), () -> "a, b and c are alive; voters are " + voters());
  }

  /** Five voters, two of them dead, need all the others; three voters can lose one. */
  @Test
  void twoServersThatLeaveTogetherLoseTheirVotes() {
    joins("pod0");
    joins("pod1");
    leads(5 * TIMEOUT);
    assertEquals(5, voters().size(), voters()::toString);
    alive.removeIf(id -> id.startsWith("pod"));
    leads(25 * TIMEOUT);
    assertEquals(List.of("a", "b", "c"), voters());
    alive.remove("c");
    leads(60 * TIMEOUT);
    assertTrue(leader.core().isLeader(), "a and b are a majority of three");
  }

  /** Not at once: a restarted server is soon back. */
  @Test
  void aNewServerTakesTheVoteOfOneThatIsDownForLong() {
    alive.remove("c");
    leads(2 * TIMEOUT);
    joins("d");
    assertEquals(List.of("a", "b", "c"), voters(), "a majority of four would need d");
    leads(25 * TIMEOUT);
    assertEquals(List.of("a", "b", "d"), voters());
    assertEquals(MemberRole.LEARNER, leader.core().state().configuration().member("c").orElseThrow().role());
    alive.add("c");
    leads(2 * TIMEOUT);
    assertEquals(List.of("a", "b", "c", "d"), voters(), "c is back");
  }

  /** Four voters, one of them dead, need all the others; three voters can lose one. */
  @Test
  void aServerThatLeavesLosesItsVote() {
    joins("d");
    leads(TIMEOUT);
    assertEquals(List.of("a", "b", "c", "d"), voters());
    alive.remove("d");
    leads(25 * TIMEOUT);
    assertEquals(List.of("a", "b", "c"), voters());
    alive.remove("c");
    leads(25 * TIMEOUT);
    assertTrue(leader.core().isLeader());
    assertEquals(List.of("a", "b", "c"), voters(), "two voters could not lose any");
  }

  /** If the leader dies, only this server can take over for long. */
  @Test
  void theOnlyOtherServerWithTheStateKeepsItsVote() {
    alive.clear();
    leader = CoreBench.with(options -> options, List.of(CoreBench.member("a", MemberRole.VOTER, 0),
      CoreBench.member("b", MemberRole.VOTER, 0), CoreBench.member("v", MemberRole.WITNESS, 0),
      CoreBench.member("w", MemberRole.WITNESS, 0)), 1, 1).elected().followedBy("v", "w");
    alive.addAll(List.of("v", "w"));
    leads(30 * TIMEOUT);
    assertEquals(List.of("a", "b", "v", "w"), voters());
  }

  @Test
  void aClusterOfOneGrows() {
    alive.clear();
    leader = CoreBench.of(List.of("a"), 1, 1).elected().sync();
    joins("b");
    leads(TIMEOUT);
    joins("c");
    leads(TIMEOUT);
    assertEquals(List.of("a", "b", "c"), voters());
  }

  /** Otherwise the state would be lost. */
  @Test
  void aWitnessDoesNotReplaceTheLastVoterThatHasTheState() {
    alive.remove("c");
    leader = CoreBench.with(options -> options.setWitness(true), List.of(CoreBench.member("a", MemberRole.WITNESS, 0),
      CoreBench.member("b", MemberRole.WITNESS, 0), CoreBench.member("c", MemberRole.VOTER, 0),
      CoreBench.member("w", MemberRole.WITNESS_LEARNER, 0)), 1, 1).elected().followedBy("b");
    alive.add("w");
    leads(30 * TIMEOUT);
    assertTrue(leader.core().isLeader());
    assertEquals(List.of("a", "b", "c"), voters());
  }

  private long withState() {
    return leader.core().state().configuration().members().stream()
      .filter(member -> member.role() == MemberRole.VOTER).count();
  }

  /** 'a' and 'd' are a majority of three all the time; 'c' is up for a moment only. */
  @Test
  void aServerThatIsUpForAMomentTakesNoVoteThatIsNeeded() {
    alive.remove("c");
    joins("d");
    leads(25 * TIMEOUT);
    assertEquals(List.of("a", "b", "d"), voters());
    alive.remove("b");
    leads(2 * TIMEOUT);
    alive.add("c");
    leads(TIMEOUT);
    alive.remove("c");
    leads(5 * TIMEOUT);
    assertTrue(leader.core().isLeader(), () -> "voters are " + voters());
  }

  @Test
  void aReturningServerTakesTheVoteOfASilentServerNotOfALiveOne() {
    for (int pod = 0; pod < 3; pod++) {
      joins("pod" + pod);
    }
    alive.remove("b");
    leads(25 * TIMEOUT);
    assertTrue(voters().contains("pod2"), voters()::toString);
    alive.removeAll(List.of("pod0", "pod1"));
    leads(2 * TIMEOUT);
    alive.add("b");
    leads(TIMEOUT);
    assertTrue(voters().containsAll(List.of("a", "b", "c", "pod2")), voters()::toString);
  }

  /** A witness cannot lead for long, and has no state. */
  @Test
  void witnessesDoNotReplaceTheLastTwoVotersThatHaveTheState() {
    for (String id : List.of("v", "w", "x", "y")) {
      joins(id, true);
    }
    for (String gone : List.of("b", "c")) {
      alive.remove(gone);
      leads(25 * TIMEOUT);
    }
    assertEquals(2, withState(), voters()::toString);
  }

  @Test
  void aServerThatAnOperatorAddsIsPermanent() {
    joins("d");
    leads(2 * TIMEOUT);
    assertTrue(leader.core().state().configuration().member("d").orElseThrow().since() > 0);
    leader.request(CommandRequest.Kind.CHANGE, MembershipChange.NONE.adding("d", "at-d").toJson().toBuffer());
    leads(5 * TIMEOUT);
    assertEquals(0, leader.core().state().configuration().member("d").orElseThrow().since());
  }

  private void leadsWith(Member... others) {
    alive.clear();
    Stream.of(others).map(Member::id).forEach(alive::add);
    leader = CoreBench.with(options -> options, Stream.concat(Stream.of(voter("a")), Stream.of(others)).toList(), 1, 1)
      .elected().followedBy(alive.toArray(String[]::new));
  }

  private static Member voter(String id) {
    return CoreBench.member(id, MemberRole.VOTER, 0);
  }

  /** In one step, a majority of the old voters and one of the new voters need not share a server. */
  @Test
  void twoVotersLoseTheirVotesByJointConsensus() {
    leadsWith(voter("b"), voter("c"), voter("d"), voter("e"));
    leader.leads(20 * TIMEOUT, "b", "c").pass(1);
    assertEquals(List.of("a", "b", "c", "d", "e"), voters(), "the others have yet to answer the roll call");
    leader.sync().taken().stream().map(Ready.SendAppend.class::cast).filter(each -> "bc".contains(each.to()))
      .forEach(leader::stored);
    assertEquals(List.of("a", "b", "c"), voters());
    assertTrue(leader.core().state().configuration().joint());
  }

  @Test
  void aReturningServerTakesTheVoteOfTheOneThatJoinedLast() {
    leadsWith(voter("b"), voter("c"), voter("d").since(5), voter("e").since(9), voter("f").as(MemberRole.LEARNER));
    leads(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL);
    assertEquals(List.of("a", "b", "c", "d", "f"), voters());
  }

  /** They would take it from each other forever. */
  @Test
  void aLearnerTakesNoVoteFromAServerThatIsAsOld() {
    leadsWith(voter("b"), voter("c"), voter("d"), voter("e"), voter("f").as(MemberRole.LEARNER));
    leads(TIMEOUT);
    assertEquals(2, leader.core().state().lastIndex(), "the members have never changed");
  }

  @Test
  void aWitnessThatLeavesLosesItsVoteAlthoughOnlyOneVoterHasTheState() {
    leadsWith(voter("u").as(MemberRole.WITNESS), voter("v").as(MemberRole.WITNESS), voter("w").as(MemberRole.WITNESS));
    alive.remove("w");
    leads(25 * TIMEOUT);
    assertEquals(List.of("a", "u", "v"), voters());
  }
}
