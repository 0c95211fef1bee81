package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.JoinRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MembershipChangesTest {

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1).elected().sync();

  private void everybodyAnswers() {
    leader.taken().forEach(send -> {
      if (send instanceof Ready.SendAppend append) {
        leader.stored(append);
      }
    });
  }

  private long incarnationOfC() {
    return leader.core().state().configuration().member("c").orElseThrow().incarnation();
  }

  /** All followers look dead to it, since it has received nothing for so long. */
  @Test
  void aLeaderThatWasPausedDoesNotReplaceALiveMember() {
    everybodyAnswers();
    for (int beat = 0; beat < 100; beat++) {
      leader.passToDeadline();
      everybodyAnswers();
    }
    assertTrue(leader.core().isLeader());
    JoinRequest replacement = new JoinRequest("", new ServerId("c", 77), "elsewhere", List.of("elsewhere"));
    leader.core().receive(leader.now() + 1, 5001, replacement);
    leader.turn();
    assertEquals(1, incarnationOfC(), "c is alive");
    leader.core().receive(leader.now() + 10_000, 5002, replacement);
    leader.turn();
    assertEquals(1, incarnationOfC(), "c is alive, and the leader was paused");
  }

  private void answer(String... ids) {
    for (Ready.Send send : leader.taken()) {
      if (send instanceof Ready.SendAppend append && List.of(ids).contains(append.to())) {
        leader.stored(append);
      }
    }
    leader.sync();
  }

  private void introduce(String id, long incarnation, long now) {
    ServerId server = new ServerId(id, incarnation);
    JoinRequest request = new JoinRequest("", server, "at-" + id, List.of("at-" + id));
    leader.core().receive(now, 6001, request);
    leader.turn().answersAt("at-" + id, server);
    leader.core().receive(now, 6002, request);
    leader.sync();
  }

  /** All others store what they receive, but d reports an empty log. */
  private void dReportsAnEmptyLog() {
    Map<Boolean, List<Ready.SendAppend>> toD = leader.taken().stream().map(Ready.SendAppend.class::cast)
      .collect(Collectors.partitioningBy(append -> append.to().equals("d")));
    toD.get(true).forEach(append -> leader.answer(append, new AppendEntriesResponse(leader.core().term(), false, 0, 0,
      1)));
    toD.get(false).forEach(leader::stored);
    leader.sync();
  }

  /** It may have lost its disk since. Then it is a new server, and must catch up again before it votes. */
  @Test
  void aNewServerThatLosesItsDiskMustCatchUpAgain() {
    everybodyAnswers();
    leader.core().receive(leader.now(), 6000, CommandRequest.Kind.CHANGE,
      MembershipChange.NONE.adding("d", "at-d").adding("e", "at-e").toJson().toBuffer());
    leader.sync();
    answer("b", "c");
    introduce("d", 5, leader.now());
    answer("b", "c");
    for (int beat = 0; beat < 3; beat++) {
      answer("b", "c", "d");
      leader.passToDeadline();
    }
    answer("b", "c", "d");
    long timeout = new RaftOptions().getMaxElectionTimeout();
    leader.pass(timeout);
    answer("b", "c");
    introduce("d", 6, leader.now() + 1);
    assertEquals(6, leader.core().state().configuration().member("d").orElseThrow().incarnation());
    dReportsAnEmptyLog();
    introduce("e", 7, leader.now());
    for (int beat = 0; beat < 5; beat++) {
      leader.passToDeadline();
      dReportsAnEmptyLog();
    }
    assertFalse(leader.core().state().configuration().isVoter("d"), "it has no entry yet");
  }
}
