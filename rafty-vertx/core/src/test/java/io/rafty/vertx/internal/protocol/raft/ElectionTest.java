package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionTest {

  /**
   * Server a was down. Meanwhile b, the leader of term 2, has replaced the machine of e, removed c and d, and compacted
   * its log. The old machine of e is up again, and votes.
   */
  @Test
  void aVoteOfAReplacedMachineIsNotCountedForItsSuccessor() {
    CoreBench a = CoreBench.of(List.of("a", "b", "c", "d", "e"), 2, 1, 2);
    ServerId b = CoreBench.server("b");
    SnapshotMeta meta = new SnapshotMeta(10, 2, new Configuration(CoreBench.CLUSTER, List.of(
      new Member("a", "at-a", MemberRole.VOTER).in(1), new Member("b", "at-b", MemberRole.VOTER).in(1),
      new Member("e", "at-new-e", MemberRole.VOTER).in(2))), 9);
    assertTrue(a.core().snapshots().receive(a.now(), 99,
      new InstallSnapshot(CoreBench.CLUSTER, CoreBench.ME, 2, b, meta, 0, Buffer.buffer("all"), true)));

    AppendEntries takeOver = new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 2, b, 2, 2, List.of(), 1, true, 1);
    a.core().receive(a.now(), 100, takeOver);
    a.sync();
    Ready.SendVote asked = a.votesAsked().stream().filter(vote -> vote.message().to().name().equals("e"))
      .findFirst().orElseThrow();
    assertEquals(CoreBench.server("e"), asked.message().to());
    a.core().answered(a.now(), asked, new RequestVoteResponse(3, true));
    assertFalse(a.core().isLeader(), "two votes of five");

    a.core().snapshots().installed(99, meta);
    a.core().drain();
    a.core().persisted(a.now());
    assertEquals(3, a.core().state().configuration().voters().size());
    assertFalse(a.core().isLeader(), "the old e is none of the three voters");
  }
}
