package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Both followers answer heartbeats, but the leader's last entry is never committed. */
class UnreachedQuorumTest {

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");
  private final long stored = leader.propose(Buffer.buffer("large")) - 1;

  private void answerHeartbeats(long millis, Consumer<Ready.SendAppend> answer) {
    for (long end = leader.now() + millis; leader.now() < end && leader.core().isLeader();) {
      leader.pass(50).sync().taken().stream().filter(Ready.SendAppend.class::isInstance)
        .map(Ready.SendAppend.class::cast).filter(each -> each.message().entries().isEmpty()).forEach(answer);
    }
  }

  private void withoutTheEntry(Ready.SendAppend heartbeat) {
    leader.answer(heartbeat, heartbeat.message().prevLogIndex() > stored
      ? new AppendEntriesResponse(leader.core().term(), false, 0, 0, stored + 1)
      : new AppendEntriesResponse(leader.core().term(), true, stored, 0, 0));
  }

  @Test
  void aLeaderWhoseEntriesNeverArriveStepsDownAndLetsTheOthersCampaign() {
    answerHeartbeats(8_000, this::withoutTheEntry);
    assertTrue(leader.core().isLeader(), "the link may be slow");
    answerHeartbeats(4_000, this::withoutTheEntry);
    assertFalse(leader.core().isLeader());
    assertTrue(leader.pass(2_000).votesAsked().isEmpty());
  }

  @Test
  void aLeaderWhoseEntriesWaitForOtherDisksGoesOnAnsweringReads() {
    answerHeartbeats(40_000, heartbeat -> leader.stored(heartbeat, stored));
    assertTrue(leader.core().isLeader());
  }

  @Test
  void aLeaderWithMoreEntriesThanItMaySendGoesOnAnsweringReads() {
    for (int i = 0; i < 10; i++) {
      leader.propose(Buffer.buffer("more"));
      answerHeartbeats(50, heartbeat -> leader.stored(heartbeat, stored));
    }
    answerHeartbeats(40_000, heartbeat -> leader.stored(heartbeat, stored));
    assertTrue(leader.core().isLeader());
  }

  @Test
  void aLeaderGoesOnWhileItsOnlyLiveFollowerCatchesUp() {
    for (int i = 0; i < 100; i++) {
      leader.propose(Buffer.buffer("more"));
    }
    long hundred = stored + 101;
    leader.sync().taken().stream().filter(Ready.SendAppend.class::isInstance).map(Ready.SendAppend.class::cast)
      .filter(each -> each.to().equals("b")).forEach(each -> leader.stored(each, hundred));
    leader.propose(Buffer.buffer("after b has died"));
    for (int second = 1; second < 30; second++) {
      long has = stored + second;
      answerHeartbeats(1_000, beat -> {
        if (beat.to().equals("c")) {
          AppendEntries m = beat.message();
          leader.answer(new Ready.SendAppend(beat.round(), beat.address(), new AppendEntries(
            m.clusterId(), m.to(), m.term(), m.leaderId(), has, m.term(), List.of(), m.leaderCommit(), false, 1)),
            new AppendEntriesResponse(m.term(), true, has, 0, 0));
        }
      });
      assertTrue(leader.core().isLeader(), "second " + second);
    }
  }

  /** The entries have arrived, so the network is fine, and another leader would wait for the same disks. */
  @Test
  void aLeaderWhoseFollowersRefuseEntriesAsOverloadedGoesOn() {
    for (long passed = 0; passed < 40_000; passed += 50) {
      for (Ready.Send each : leader.pass(50).sync().taken()) {
        if (each instanceof Ready.SendAppend sent && sent.message().entries().isEmpty()) {
          withoutTheEntry(sent);
        } else if (each instanceof Ready.SendAppend sent) {
          leader.core().overloaded(sent);
          leader.core().lost(leader.now(), sent);
        }
      }
    }
    assertTrue(leader.core().isLeader());
  }

  /** No entries could reach the follower while it was down, which says nothing about the network. */
  @Test
  void aFollowerThatComesBackGetsTheWholeTimeToReceiveItsEntries() {
    leader.leads(20_000, "b");
    answerHeartbeats(5_000, heartbeat -> {
      if (heartbeat.to().equals("c")) {
        withoutTheEntry(heartbeat);
      }
    });
    assertTrue(leader.core().isLeader());
  }

  /** The operator has chosen a long request timeout because large commands take that long. */
  @Test
  void aLeaderWaitsLongerThanTheRequestTimeoutForItsEntriesToArrive() {
    CoreBench patient = CoreBench.of(options -> options.setRequestTimeout(20_000), List.of("a", "b"), 1, 1).elected()
      .followedBy("b");
    long before = patient.propose(Buffer.buffer("large")) - 1;
    for (long passed = 0; passed <= 20_000; passed += 100) {
      patient.pass(100).sync().appendsTo("b").stream()
        .filter(sent -> sent.message().entries().isEmpty() && sent.message().prevLogIndex() == before)
        .forEach(patient::stored);
    }
    assertTrue(patient.core().isLeader());
  }
}
