package io.rafty.vertx.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader sends a snapshot once to a follower that is behind its log (Raft paper, section 7). */
class SnapshotDeliveryTest {

  private static final long BASE = 5;
  private static final long HAD_BEFORE = 2;

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1, 1, 1, 1);

  @BeforeEach
  void compactEntriesThatOneFollowerLacks() {
    leader.elected().sync();
    Map<String, Ready.SendAppend> first = leader.taken().stream().map(Ready.SendAppend.class::cast)
      .collect(Collectors.toMap(Ready.SendAppend::to, message -> message));
    leader.stored(first.get("b"));
    for (long index = 1; index <= leader.core().applicable(); index++) {
      leader.core().appliedState().appliedTo(index);
    }
    leader.core().snapshots().compact(BASE);
    leader.answer(first.get("c"), new AppendEntriesResponse(leader.core().term(), false, 0, 0, HAD_BEFORE + 1));
    assertEquals(List.of("c"), leader.installs().stream().map(install -> install.to().name()).toList());
  }

  private void theFollowerAnswersAHeartbeatWith(long matchIndex) {
    leader.passToDeadline();
    leader.appendsTo("c").forEach(heartbeat -> leader.stored(heartbeat, matchIndex));
  }

  @Test
  void anAnswerBeforeTheSnapshotIsDurableDoesNotStartAnotherDelivery() {
    theFollowerAnswersAHeartbeatWith(HAD_BEFORE);
    assertEquals(1, leader.installs().size());
    Ready.Install delivery = leader.installs().get(0);
    SnapshotProtocol snapshots = leader.core().snapshots();
    snapshots.answered(leader.now(), delivery, new InstallSnapshotResponse(leader.core().term(), true, 0));
    snapshots.delivered(leader.now(), delivery, snapshots.next());
    leader.turn();
    assertEquals(1, leader.installs().size());
  }

  @Test
  void aFollowerThatReportsTheSnapshotGetsNoMoreOfIt() {
    theFollowerAnswersAHeartbeatWith(BASE);
    assertFalse(leader.core().snapshots().wanted(leader.installs().get(0)));
    assertEquals(1, leader.installs().size());
  }

  @Test
  void aSnapshotForAnotherIncarnationOfTheFollowerIsNotSent() {
    Ready.Install delivery = leader.installs().get(0);
    assertTrue(leader.core().snapshots().wanted(delivery));
    assertFalse(leader.core().snapshots().wanted(
      new Ready.Install(new ServerId("c", 2), delivery.address(), delivery.term())));
  }

  @Test
  void aSnapshotWhoseDeliveryFailedIsSentAgain() {
    Ready.Install delivery = leader.installs().get(0);
    leader.core().snapshots().undelivered(leader.now(), delivery);
    leader.turn();
    assertEquals(List.of(delivery, delivery), leader.installs());
  }

  @Test
  void eachChunkNamesItsReceiverItsLeaderAndTheTerm() {
    Ready.Install delivery = leader.installs().get(0);
    SnapshotMeta meta = leader.core().snapshots().next();
    assertEquals(new InstallSnapshot(CoreBench.CLUSTER, CoreBench.server("c"), leader.core().term(), CoreBench.ME, meta,
      3, Buffer.buffer("rest"), true), leader.core().snapshots().piece(delivery, meta, 3, Buffer.buffer("rest"), true));
  }

  /** The rest of the log follows, and the follower counts again (section 5.3). */
  @Test
  void afterTheSnapshotTheFollowerGetsTheNextEntries() {
    SnapshotProtocol snapshots = leader.core().snapshots();
    leader.taken();
    snapshots.delivered(leader.now(), leader.installs().get(0), new SnapshotMeta(BASE, 1,
      leader.core().state().configuration(), 1));
    leader.turn();
    assertEquals(BASE, leader.core().followers().get(1).matchIndex());
    assertEquals(BASE + 1, leader.appendsTo("c").get(0).message().entries().get(0).index());
  }

  /** The transfer takes long, and the follower answers nothing else meanwhile. */
  @Test
  void aFollowerThatReceivesASnapshotIsAlive() {
    for (long passed = 0; passed <= RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT; passed += 100) {
      leader.pass(100).core().snapshots().answered(leader.now(), leader.installs().get(0),
        new InstallSnapshotResponse(leader.core().term(), false, passed));
    }
    leader.pass(100);
    assertTrue(leader.core().isLeader(), "c follows it");
    leader.core().snapshots().answered(leader.now(), leader.installs().get(0),
      new InstallSnapshotResponse(99, false, 0));
    assertFalse(leader.core().isLeader(), "c has seen a later term");
  }

  @Test
  void aFollowerThatLacksOnlyTheLastCompactedEntryGetsTheSnapshotToo() {
    CoreBench other = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b");
    other.core().appliedState().appliedTo(2);
    other.core().snapshots().compact(2);
    other.answer(other.passToDeadline().appendsTo("c").get(0), new AppendEntriesResponse(2, false, 0, 0, 2));
    assertEquals(List.of(new Ready.Install(CoreBench.server("c"), "at-c", 2)), other.installs());
  }

  @Test
  void aSnapshotIsOfferedToTheWitnessesThatHaveItsEntries() {
    CoreBench other = CoreBench.with(options -> options, List.of(CoreBench.member("a", MemberRole.VOTER, 0),
      CoreBench.member("b", MemberRole.VOTER, 0), CoreBench.member("v", MemberRole.WITNESS, 0),
      CoreBench.member("w", MemberRole.WITNESS, 0)), 1, 1).elected().followedBy("b", "w");
    other.core().appliedState().appliedTo(2);
    SnapshotProtocol snapshots = other.core().snapshots();
    assertEquals(List.of(new Ready.Install(CoreBench.server("w"), "at-w", 2)), snapshots.witnesses(snapshots.next()));
  }
}
