package io.rafty.vertx.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.tool.SimulatedTool;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The status of a cluster whose state takes 30 s to load, and as long to send. Each server is asked every second. */
@Simulated
class LongPhasesTest {

  private static final int CHUNK_BYTES = 1000;
  private static final int CHUNKS = 30;
  /** Statements and advice that are wrong while every server runs and is connected. */
  private static final Pattern FALSE_ALARM = Pattern.compile("is down|not running|[Ss]tart [abc]|replace|repair"
    + "|was removed|Stop |does not (answer|respond)|check that its peers|looking for a leader|a response from a");

  private final SimCluster cluster = SimCluster.of(5).repairing().unwrapped().machines(this::newMachine)
    .limits(options ->
      options.setSnapshots(options.getSnapshots().setChunkBytes(CHUNK_BYTES).setMaxBytesPerSecond(CHUNK_BYTES)));
  private final List<JsonObject> seen = new ArrayList<>();
  private boolean restoreHangs;
  private long applyMicros;
  private boolean onDisk;
  private long copyMicrosPerChunk;

  private class LargeState implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return after(applyMicros).map(Buffer.buffer());
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer(new byte[CHUNKS * CHUNK_BYTES]))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return restoreHangs ? Future.future(never -> { }) : chunks.next().compose(chunk ->
        chunk.isEmpty() ? Future.succeededFuture() : after(1_000_000).compose(due -> restore(index, chunks)));
    }

    Future<Void> after(long micros) {
      return Future.future(later -> cluster.world().after(micros, later::complete));
    }
  }

  /** A leader must copy such a state before it can send it. */
  private final class LargeDatabase extends LargeState implements DiskStateMachine {

    private long applied;

    @Override
    public Future<Long> open() {
      return Future.succeededFuture(0L);
    }

    @Override
    public Future<Void> apply(CommandBatch batch) {
      batch.forEach(command -> command.succeed(Buffer.buffer()));
      applied = batch.lastIndex();
      return Future.succeededFuture();
    }

    @Override
    public Future<Long> sync() {
      return Future.succeededFuture(applied);
    }

    @Override
    public Future<Void> close() {
      return Future.succeededFuture();
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      Iterator<Buffer> chunks = Stream.generate(() -> Buffer.buffer(new byte[CHUNK_BYTES])).limit(CHUNKS).iterator();
      return Future.succeededFuture(Optional.of(() -> after(copyMicrosPerChunk)
        .map(due -> chunks.hasNext() ? Optional.of(chunks.next()) : Optional.empty())));
    }
  }

  private StateMachine newMachine() {
    return onDisk ? new LargeDatabase() : new LargeState();
  }

  @BeforeEach
  void start() {
    cluster.start("a", "b", "c").run(5_000);
    cluster.await(cluster.server("a").node().transferLeadership("a"));
    write(10);
    cluster.servers().forEach(server -> cluster.await(server.node().snapshot()).close());
  }

  private void write(int commands) {
    cluster.await(Future.all(Stream.generate(() -> cluster.server("a").node().request(Buffer.buffer("x")))
      .limit(commands).toList()));
  }

  private void restart(String... ids) {
    Stream.of(ids).forEach(id -> cluster.server(id).kill());
    Stream.of(ids).forEach(id -> cluster.server(id).start());
  }

  private JsonObject statusAt(String id) {
    return cluster.await(Diagnosis.of(cluster.server(id).node())).toJson();
  }

  private static Stream<JsonObject> servers(JsonObject status) {
    return status.getJsonArray("servers").stream().map(JsonObject.class::cast);
  }

  private static String text(JsonObject status) {
    return status.getString("title") + " / " + status.getString("next") + servers(status).map(server ->
      List.of(server.getString("summary"), server.getString("detail"), server.getString("next"))).toList();
  }

  private void poll(List<String> asked, BooleanSupplier until) {
    for (int second = 0; !until.getAsBoolean(); second++) {
      assertTrue(second < 200, () -> text(seen.get(seen.size() - 1)));
      cluster.run(1_000);
      asked.forEach(id -> seen.add(statusAt(id)));
    }
  }

  /** Polls until the cluster has settled. Nothing may ask the operator to act meanwhile. */
  private void assertOnlyWaitsUntilSettled(String... expected) {
    poll(List.of("a", "b", "c"), () -> !seen.isEmpty() && Stream.of("a", "b", "c")
      .allMatch(id -> statusAt(id).getBoolean("settled")));
    for (JsonObject status : seen) {
      assertFalse(FALSE_ALARM.matcher(text(status)).find(), () -> text(status));
      Stream.concat(Stream.of(status), servers(status)).forEach(part ->
        assertTrue(List.of("", "wait").contains(part.getString("action")), () -> text(status)));
    }
    assertSeen(expected);
  }

  private void assertSeen(String... patterns) {
    for (String pattern : patterns) {
      assertTrue(seen.stream().anyMatch(status -> Pattern.compile(pattern).matcher(text(status)).find()),
        () -> pattern + " is not in:\n" + String.join("\n", seen.stream().map(LongPhasesTest::text).toList()));
    }
  }

  @Test
  void aServerThatLoadsItsSnapshotIsStarting() {
    restart("c");
    assertOnlyWaitsUntilSettled("tolerate another failure / Wait for c, which is loading its snapshot: 5\\d % of",
      "Unknown: c is starting, and cannot ask the others yet", "\\[c is starting, loading its snapshot");
  }

  @Test
  void theLeaderHasTimeToReconnectToAServerThatHasJustStarted() {
    restart("c");
    cluster.network().cut("a", "c");
    cluster.runUntil("c runs", 60_000, () -> cluster.server("c").state().running());
    assertEquals("wait", statusAt("b").getString("action"));
    cluster.run(5_000);
    assertEquals("check-network", statusAt("b").getString("action"));
  }

  @Test
  void aMajorityThatIsStartingIsWaitedFor() {
    restart("b", "c");
    assertOnlyWaitsUntilSettled("Stopped: 1 of 3 voters answers; waiting for b and c. Writes are refused / Wait for");
  }

  @Test
  void onlyTheServerThatIsDownMustBeStarted() {
    cluster.server("b").kill();
    restart("c");
    cluster.run(5_000);
    assertEquals("quorum-preparing", statusAt("a").getString("situation"));
    assertEquals(List.of("", "start", "wait"), servers(statusAt("a")).map(each -> each.getString("action")).toList());
  }

  @Test
  void aLoadThatHangsIsNoLongerWaitedFor() {
    restoreHangs = true;
    restart("c");
    cluster.run(3_000);
    assertEquals("wait", statusAt("a").getString("action"));
    cluster.run(9_000);
    for (String id : List.of("a", "c")) {
      assertEquals("see-findings", statusAt(id).getString("action"));
      seen.add(statusAt(id));
    }
    assertSeen("c is starting, but reports no progress", "On c, the Future of restore");
  }

  @Test
  void aMajorityThatHangsAtItsStartIsNotCalledDown() {
    restoreHangs = true;
    restart("b", "c");
    cluster.run(25_000);
    seen.add(statusAt("a"));
    assertSeen("Stopped: 1 of 3 voters answers; waiting for b and c. Writes are refused"
      + " / On ., the Future of restore");
    assertEquals("see-findings", seen.get(0).getString("action"));
  }

  @Test
  void aReadReplicaThatIsStartingIsWaitedFor() {
    SimServer replica = cluster.add("d", List.of(cluster.server("a").address()));
    replica.options(options -> options.setReadReplica(true));
    replica.start();
    cluster.run(5_000);
    cluster.await(replica.node().snapshot()).close();
    restart("d");
    assertOnlyWaitsUntilSettled("would survive the loss of 1 server / Wait for d, which is loading its snapshot");
  }

  @Test
  void aLongReplayShowsItsProgress() {
    write(300);
    applyMicros = 100_000;
    restart("c");
    assertOnlyWaitsUntilSettled("Wait for c, which is replaying the log: 1\\d\\d of 3\\d\\d entries applied");
  }

  @Test
  void aLeaderThatReplaysIsWaitedFor() {
    write(300);
    applyMicros = 100_000;
    restart("a", "b", "c");
    poll(List.of("a", "b", "c"), () -> statusAt("a").getBoolean("settled"));
    assertSeen("leads, and is replaying its log / Wait for ., which is replaying the log");
    seen.forEach(status -> assertTrue(List.of("", "wait").contains(status.getString("action")), () -> text(status)));
  }

  /** Starts the server c with an empty folder, after its removal and a snapshot that the log does not reach back to. */
  private void replaceServer() {
    removeServer();
    startEmptyServer();
  }

  private void removeServer() {
    cluster.server("c").kill();
    cluster.await(cluster.server("a").node().changeMembers(MembershipChange.NONE.removing("c")));
    Stream.of("a", "b").forEach(id -> cluster.server(id).options(options -> options.setSnapshots(
      options.getSnapshots().setLogBytes(100))));
    restart("a", "b");
    cluster.run(40_000);
    cluster.await(cluster.server("a").node().transferLeadership("a"));
    for (int round = 0; round < 5; round++) {
      write(500);
      cluster.await(cluster.server("a").node().snapshot()).close();
    }
  }

  private void startEmptyServer() {
    cluster.server("c").wipe();
    cluster.server("c").start();
    cluster.run(2_000);
  }

  @Test
  void anEmptyServerReceivesAndRestoresTheSnapshot() {
    replaceServer();
    assertOnlyWaitsUntilSettled("Wait for c, which is receiving the leader's snapshot: 1\\d+ bytes of 3\\d+ bytes",
      "Unknown: c is catching up with a.*receiving the leader's snapshot: 1\\d+ bytes so far",
      "Wait for c, which is restoring the leader's snapshot: 5\\d %");
  }

  @Test
  void aTransferThatANewLeaderBeginsAgainIsWaitedFor() {
    replaceServer();
    cluster.run(8_000);
    cluster.await(cluster.server("a").node().transferLeadership("b"));
    assertOnlyWaitsUntilSettled("c is catching up with b.*receiving the leader's snapshot: 2\\d+ bytes so far");
  }

  @Test
  void aRepairShowsTheProgressOfItsTransfer() {
    cluster.await(cluster.server("a").node().repair("c"));
    cluster.run(15_000);
    for (String id : List.of("a", "c")) {
      String status = text(statusAt(id));
      assertTrue(status.contains("Wait for c, which is receiving the leader's snapshot: 1"), status);
      assertFalse(status.contains("choose another leader"), status);
    }
  }

  private void replaceServerOfADatabase() {
    onDisk = true;
    removeServer();
    write(500);
    cluster.run(1_000);
    copyMicrosPerChunk = 1_000_000;
    startEmptyServer();
  }

  @Test
  void aServerWaitsWhileTheLeaderTakesASnapshotForIt() {
    replaceServerOfADatabase();
    poll(List.of("a", "b"), () -> cluster.server("c").state().lastIndex() > 0);
    seen.forEach(status -> assertEquals("wait", status.getString("action"), () -> text(status)));
    assertSeen("Wait for c, which is waiting while the leader is taking a snapshot for c: 2\\d+ bytes so far");
  }

  @Test
  void aSnapshotThatTheLeaderNeverFinishesIsNoLongerWaitedFor() {
    replaceServerOfADatabase();
    cluster.run(5_000);
    copyMicrosPerChunk = 1_000_000_000;
    cluster.run(15_000);
    assertEquals(List.of("see-findings", "", "see-findings"),
      servers(statusAt("b")).map(each -> each.getString("action")).toList());
  }

  @Test
  void aTransferThatDeliversNothingIsNoLongerWaitedFor() {
    replaceServer();
    cluster.run(5_000);
    cluster.server("a").snapshotDisk().stall(true);
    poll(List.of("b"), () -> statusAt("b").getString("action").equals("see-findings"));
    assertSeen("On c, this server is behind, but has received no entries");
    cluster.server("a").snapshotDisk().stall(false);
    poll(List.of("b"), () -> statusAt("b").getBoolean("settled"));
  }

  @Test
  void theServersOfARestoredClusterAreWaitedFor() {
    SimulatedTool tool = new SimulatedTool(cluster);
    SimulatedTool.Saved backup = tool.backup(cluster.server("a"));
    cluster.servers().forEach(SimServer::kill);
    tool.restore(backup, cluster.server("a"));
    cluster.server("a").start();
    poll(List.of("a"), () -> cluster.server("a").state().isLeader());
    assertSeen("Wait for a, which is loading its snapshot");
    seen.clear();
    for (String id : List.of("b", "c")) {
      cluster.server(id).wipe();
      cluster.server(id).start();
    }
    cluster.run(2_000);
    assertOnlyWaitsUntilSettled("b is catching up with a", "which is receiving the leader's snapshot");
  }
}
