package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Servers report wrong addresses to 'a', the leader of 'a', 'b' and 'c'. */
class AddressCheckTest {

  private static final ServerId C = CoreBench.server("c");
  private static final ServerId D = CoreBench.server("d");
  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");
  private long calls = 8000;

  private Standing introduce(String clusterId, ServerId server, String address) {
    leader.core().receive(leader.now(), ++calls, new JoinRequest(clusterId, server, address, List.of(address)));
    leader.turn();
    return ((Ready.JoinReply) leader.reply(calls)).response().standing();
  }

  private Optional<String> addressOf(String id) {
    return leader.core().state().configuration().member(id).map(Member::address);
  }

  /** Otherwise the leader could not reach the member, which would still count for the majority. */
  @Test
  void aMemberThatReportsAWrongAddressKeepsItsOldOne() {
    assertEquals(Standing.PENDING, introduce(CoreBench.CLUSTER, C, "nonsense"));
    leader.leads(TIMEOUT / 2, "b", "c");
    introduce(CoreBench.CLUSTER, C, "nonsense");
    leader.leads(TIMEOUT, "b", "c");
    assertEquals(Standing.UNREACHABLE, introduce(CoreBench.CLUSTER, C, "nonsense"), "the answer says what is wrong");
    assertEquals(Optional.of("at-c"), addressOf("c"));
    leader.passToDeadline();
    assertEquals("at-c", leader.appendsTo("c").get(0).address(), "it still gets the log there");
  }

  /** The member would no longer get the log, and the copy lacks entries that the leader counts as stored. */
  @Test
  void aCopyOfADataFolderDoesNotReplaceALiveMember() {
    for (int beat = 0; beat < 3; beat++) {
      leader.leads(TIMEOUT / 2, "b", "c");
      introduce(CoreBench.CLUSTER, C, "copy");
      leader.answersAt("copy", C);
    }
    assertEquals(Standing.ID_IN_USE, introduce(CoreBench.CLUSTER, C, "copy"), "the answer says what is wrong");
    assertEquals(Optional.of("at-c"), addressOf("c"));
    leader.passToDeadline();
    assertEquals("at-c", leader.appendsTo("c").get(0).address(), "it still gets the log there");
    leader.leads(2 * TIMEOUT, "b");
    introduce(CoreBench.CLUSTER, C, "copy");
    leader.answersAt("copy", C);
    introduce(CoreBench.CLUSTER, C, "copy");
    assertEquals(Optional.of("copy"), addressOf("c"), "a silent member has moved");
  }

  /** Once DNS has caught up, the server would forward commands to itself, or to another follower. */
  @Test
  void theLeaderIsNotLookedForUnderTheNameOfAnotherMember() {
    for (String stale : List.of("at-a", "at-b")) {
      CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1);
      JoinRequest question = new JoinRequest(CoreBench.CLUSTER, CoreBench.server("a"), "at-a", List.of());
      follower.core().answered(follower.now(), new Ready.SendJoin(stale, question),
        new JoinResponse(C, Standing.NOT_LEADER, follower.core().state().configuration(), 1, "", List.of()));
      follower.append(2, "c", 1, 1, 1);
      assertEquals("at-c", follower.core().leaderAddress());
    }
  }

  private static CoreBench atPorts(String own) {
    return CoreBench.with(options -> options.setAddress(own), Stream.of("a", "b", "c")
      .map(id -> CoreBench.member(id, MemberRole.VOTER, 0).at(id + ":1")).toList(), 1, 1);
  }

  @Test
  void norUnderAnotherSpellingOfThatName() {
    CoreBench follower = atPorts("a:1");
    JoinRequest question = new JoinRequest(CoreBench.CLUSTER, CoreBench.server("a"), "a:1", List.of());
    follower.core().answered(follower.now(), new Ready.SendJoin("B:1/", question),
      new JoinResponse(C, Standing.NOT_LEADER, follower.core().state().configuration(), 1, "", List.of()));
    follower.append(2, "c", 1, 1, 1);
    assertEquals("c:1", follower.core().leaderAddress());
  }

  @Test
  void aServerThatSpellsItsAddressInAnotherWayHasNotMovedAndVotes() {
    assertEquals(List.of(true, false), Stream.of("A:1/", "a:2").map(own -> atPorts(own).wins(2, "b", 1, 1)).toList());
  }

  /** Commands would go to the copy, which rejects them. */
  @Test
  void aCopyOfTheLeadersFolderIsNotTakenForTheLeader() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1);
    follower.append(2, "c", 1, 1, 1);
    follower.core().receive(follower.now(), ++calls, new JoinRequest(CoreBench.CLUSTER, C, "copy", List.of("copy")));
    follower.turn().answersAt("copy", C);
    assertEquals("at-c", follower.core().leaderAddress());
  }

  @Test
  void anAnswerFromAnotherServerProvesNothing() {
    introduce(CoreBench.CLUSTER, C, "elsewhere");
    leader.answersAt("elsewhere", new ServerId("c", 2));
    introduce(CoreBench.CLUSTER, C, "elsewhere");
    assertEquals(Optional.of("at-c"), addressOf("c"), "another incarnation has answered");
    leader.leads(2 * TIMEOUT, "b");
    introduce(CoreBench.CLUSTER, C, "elsewhere");
    leader.answersAt("elsewhere", C);
    introduce(CoreBench.CLUSTER, C, "elsewhere");
    assertEquals(Optional.of("elsewhere"), addressOf("c"));
  }

  @Test
  void aNewServerIsAddedOnlyOnceItIsReached() {
    assertEquals(Standing.PENDING, introduce("", D, "nonsense"));
    assertEquals(Optional.empty(), addressOf("d"));
    leader.leads(TIMEOUT / 2, "b", "c");
    introduce("", D, "at-d");
    leader.answersAt("at-d", D);
    introduce("", D, "at-d");
    assertEquals(Optional.of("at-d"), addressOf("d"));
  }

  /** The leader cannot tell whether the others reach it at its address. */
  @Test
  void aLeaderUsesItsNewAddressOnceAFollowerHasReachedIt() {
    CoreBench moved = CoreBench.of(options -> options.setAddress("elsewhere"), List.of("a", "b", "c"), 1, 1);
    moved.elected();
    for (int beat = 0; beat < 20; beat++) {
      for (Ready.Send send : moved.passToDeadline().sync().taken()) {
        if (send instanceof Ready.SendAppend append) {
          moved.stored(append);
        } else if (send instanceof Ready.SendJoin join) {
          moved.core().answered(moved.now(), join, new JoinResponse(CoreBench.server("b"), Standing.NOT_LEADER,
            moved.core().state().configuration(), 2, "at-a", List.of()));
        }
      }
    }
    assertEquals("at-a", moved.core().state().configuration().member("a").orElseThrow().address());
    moved.leads(TIMEOUT, "b", "c");
    assertEquals("elsewhere", moved.core().state().configuration().member("a").orElseThrow().address());
  }

  @Test
  void aLiveMemberChangesItsPriorityWhereItIs() {
    leader.core().receive(leader.now(), ++calls,
      new JoinRequest(CoreBench.CLUSTER, C, "at-c", List.of(), 7, false, 0, false, "", false));
    assertEquals(7, leader.core().state().configuration().member("c").orElseThrow().priority());
  }

  @Test
  void aFloodOfAddressesCausesNoFloodOfConnections() {
    for (int i = 0; i < 100; i++) {
      introduce("", CoreBench.server("x" + i), "at-x" + i);
    }
    assertEquals(64, leader.taken().size());
    assertEquals(3, leader.core().state().configuration().members().size(), "none is added unchecked");
  }

  @Test
  void aBurstOfIntroductionsCausesOneQuestion() {
    introduce("", D, "at-d");
    introduce("", D, "at-d");
    assertEquals(1, leader.taken().size());
  }

  @Test
  void noServerIsAddedAtTheAddressToWhichTheLeaderHasMoved() {
    CoreBench moved = CoreBench.of(options -> options.setAddress("elsewhere"), List.of("a", "b", "c"), 1, 1);
    moved.elected().followedBy("b", "c");
    moved.core().receive(moved.now(), ++calls, new JoinRequest("", D, "elsewhere", List.of()));
    assertEquals(Optional.empty(), moved.core().state().configuration().member("d"));
  }

  /** Where a follower in term 2 asks for the vote of 'c', after 'c' has answered from elsewhere in that term. */
  private static String whereCIsAsked(Optional<String> leaderId, long term) {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 2, 1);
    leaderId.ifPresent(id -> follower.append(2, id, 1, 1, 1));
    JoinRequest question = new JoinRequest(CoreBench.CLUSTER, CoreBench.ME, "at-a", List.of());
    follower.core().answered(follower.now(), new Ready.SendJoin("elsewhere", question),
      new JoinResponse(C, Standing.PENDING, follower.core().state().configuration(), term, "", List.of()));
    return follower.pass(TIMEOUT).votesAsked().get(1).address();
  }

  @Test
  void aFollowerLeavesTheAddressesOfOthersToItsLeaderIfItHasOne() {
    assertEquals("at-c", whereCIsAsked(Optional.of("b"), 2));
    assertEquals("elsewhere", whereCIsAsked(Optional.empty(), 2));
  }

  @Test
  void theLeaderHasMovedOnlyIfItLeadsTheSameTermAtTheNewAddress() {
    assertEquals("elsewhere", whereCIsAsked(Optional.of("c"), 2));
    assertEquals("at-c", whereCIsAsked(Optional.of("c"), 1));
  }
}
