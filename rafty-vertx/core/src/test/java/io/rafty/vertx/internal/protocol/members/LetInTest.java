package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A server that was accepted by a cluster, but has no entries yet. */
class LetInTest {

  private static final ServerId LEADER = CoreBench.server("b");
  private static final JoinResponse FOREIGN = new JoinResponse(CoreBench.server("c"), Standing.FOREIGN,
    members("new", "b", "c"), 8, "at-c", List.of());

  /** A server 'a' with an empty log, which the leader 'b' has just accepted into the cluster 'new'. */
  private static RaftCore accepted() {
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("at-a"),
      new RecoveredLog(new HardState(CoreBench.ME, Configuration.NO_CLUSTER, 0, ServerId.NONE), 0, List.of(),
      List.of()),
      Optional.empty(), 0, new SplittableRandom(1), 0);
    core.seeds(0, List.of("at-b"));
    core.tick(1);
    Ready.SendJoin join = (Ready.SendJoin) core.drain().sends().get(0);
    core.answered(2, join, new JoinResponse(LEADER, Standing.ACCEPTED, members("new", "b"), 7, "at-b", List.of()));
    core.drain().write().ifPresent(write -> core.persisted(2));
    assertEquals("new", core.clusterId());
    return core;
  }

  private static Configuration members(String clusterId, String... ids) {
    return new Configuration(clusterId,
      Stream.of(ids).map(id -> CoreBench.member(id, MemberRole.VOTER, 0)).toList());
  }

  private static LogEntry configuration(long index, long term, Configuration members) {
    return new LogEntry(index, term, EntryType.CONFIGURATION, members.toBuffer());
  }

  /** Otherwise a crash would change its identity, and the others would count two servers. */
  @Test
  void itIntroducesItselfOnceItsIdentityIsDurable() {
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("at-a"),
      new RecoveredLog(HardState.EMPTY, 0, List.of(), List.of()), Optional.empty(), 0, new SplittableRandom(1), 0);
    core.seeds(0, List.of("at-b"));
    core.tick(1);
    Ready first = core.drain();
    assertEquals(List.of(), first.sends());
    assertTrue(first.write().isPresent());
    core.persisted(2);
    core.tick(3);
    assertEquals(1, core.drain().sends().size());
  }

  @Test
  void itIsInTheTermOfItsCluster() {
    assertEquals(7, accepted().term());
  }

  /** {@code rafty recover} keeps the log, which begins with the members of the old cluster. */
  @Test
  void aNewServerTakesTheLogOfARecoveredCluster() {
    RaftCore core = accepted();
    core.receive(3, 1, new AppendEntries("new", CoreBench.ME, 7, LEADER, 0, 0,
      List.of(configuration(1, 1, members("old", "b", "c", "d")), CoreBench.entry(2, 2),
        configuration(3, 6, members("new", "b"))), 0));
    List<Ready.Reply> replies = core.drain().replies();
    assertEquals(List.of(), replies.stream().filter(Ready.Refusal.class::isInstance).toList());
    assertEquals(3, core.state().lastIndex());
  }

  /**
   * A deposed leader has accepted the server and sends it a snapshot, but the next leader does not know the server. If
   * the server left the cluster now, the snapshot could become its state in another one.
   */
  @Test
  void aServerWhoseAdmissionWasLostStaysUntilItsSnapshotIsStored() {
    RaftCore core = accepted();
    SnapshotMeta meta = new SnapshotMeta(50, 6, members("new", "b", "c"), 10);
    core.snapshots().receive(3, 1, new InstallSnapshot("new", CoreBench.ME, 7, LEADER, meta, 0, Buffer.buffer(), true));
    answered(core, 1000, FOREIGN);
    assertEquals("new", core.clusterId());
    core.snapshots().installed(1, meta);
    assertEquals("new", core.drain().write().orElseThrow().hardState().clusterId());
  }

  @Test
  void aServerWhoseAdmissionWasLostAsksToJoinAgain() {
    RaftCore core = accepted();
    answered(core, 1000, FOREIGN);
    assertEquals("", core.clusterId());
  }

  private static void answered(RaftCore core, long now, JoinResponse response) {
    core.tick(now);
    Ready.SendJoin join = (Ready.SendJoin) core.drain().sends().stream().filter(Ready.SendJoin.class::isInstance)
      .findFirst().orElseThrow();
    core.answered(now + 1, join, response);
    core.drain().write().ifPresent(write -> core.persisted(now + 1));
  }
}
