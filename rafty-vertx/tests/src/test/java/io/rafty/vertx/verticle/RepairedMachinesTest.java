package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.tool.Program;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a repair leaves in each kind of state machine. Server 0 leads, and server 2 is repaired. */
class RepairedMachinesTest {

  private static final int SERVERS = 3;
  private static final long PATIENCE_MILLIS = 20_000;

  /** The files of a database that stores all commands as one text. Only a sync makes a change durable. */
  private static final class Disk {

    private record Version(long index, String text) {
    }

    private volatile Version written = new Version(0, "");
    private volatile Version durable = written;
    private volatile Optional<Supplier<Future<Optional<ChunkSource>>>> snapshots = Optional.empty();
    private volatile Future<Void> applying = Future.succeededFuture();
    private volatile int restores;
    private volatile int batches;
    /** A restore closes the database first, as in the RocksDB example. */
    private volatile boolean closed;
    private volatile boolean usedWhileClosed;
  }

  private record Database(Disk files) implements DiskStateMachine {

    @Override
    public Future<Long> open() {
      return Future.succeededFuture(files.written.index());
    }

    @Override
    public Future<Void> apply(CommandBatch batch) {
      String text = files.written.text();
      for (CommandBatch.Command command : batch) {
        text += command.bytes();
        command.succeed(Buffer.buffer());
      }
      files.written = new Disk.Version(batch.lastIndex(), text);
      files.batches++;
      return files.applying;
    }

    @Override
    public Future<Long> sync() {
      files.durable = files.written;
      return Future.succeededFuture(files.durable.index());
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      files.usedWhileClosed |= files.closed;
      return files.snapshots.map(Supplier::get)
        .orElseGet(() -> Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer(files.written.text())))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      Buffer all = Buffer.buffer();
      files.closed = true;
      return chunks.forEach(all::appendBuffer).map(read -> {
        files.closed = false;
        files.written = new Disk.Version(index, all.toString());
        files.restores++;
        return read;
      });
    }

    @Override
    public Future<Void> close() {
      return Future.succeededFuture();
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final RaftVerticle[] servers = new RaftVerticle[SERVERS];
  private final List<String> addresses = new ArrayList<>();
  private final List<Disk> databases = Stream.generate(Disk::new).limit(SERVERS).toList();
  private final Disk repaired = databases.get(2);

  @TempDir
  private Path folder;

  @BeforeEach
  void wire() {
    IntStream.range(0, SERVERS).forEach(server ->
      addresses.add(await(new CutWire(vertx, () -> servers[server].actualPort()).open())));
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private RaftVerticle verticle(int server, StateMachine machine) {
    return RaftVerticle.create(new RaftOptions().setNodeId("s" + server).setHost("127.0.0.1").setPort(0)
      .setAddress(addresses.get(server)).setPeers(addresses).setPriority(server == 0 ? 1 : 0)
      .setDataFolder(folder.resolve("s" + server).toString()), machine);
  }

  private RaftVerticle onDatabase(int server) {
    return verticle(server, new Database(databases.get(server)));
  }

  private void start(IntFunction<RaftVerticle> make) {
    IntStream.range(0, SERVERS).forEach(server -> servers[server] = make.apply(server));
    await(Future.all(Stream.of(servers).map(vertx::deployVerticle).toList()));
    until("all follow server 0", () -> IntStream.range(0, SERVERS)
      .allMatch(server -> node(server).state().leaderId().equals(Optional.of("s0"))));
  }

  private RaftNode node(int server) {
    return servers[server].node();
  }

  private void stop(int server) {
    await(vertx.undeploy(servers[server].deploymentID()));
  }

  private void write(String machine, String... commands) {
    Stream.of(commands).forEach(each -> Waiting.answer(() -> node(0).machine(machine).request(Buffer.buffer(each))));
    until("all have applied", () -> IntStream.range(0, SERVERS).allMatch(this::isCurrent));
  }

  private boolean isCurrent(int server) {
    return node(server).state().lastApplied() >= node(0).state().commitIndex();
  }

  private boolean soon(BooleanSupplier condition) {
    long deadline = System.currentTimeMillis() + PATIENCE_MILLIS;
    until("the time is over", () -> condition.getAsBoolean() || System.currentTimeMillis() > deadline);
    return condition.getAsBoolean();
  }

  private void repair() {
    Waiting.answer(() -> node(0).repair("s2"));
    until("it is repaired", () -> Files.exists(folder.resolve("s2/repair-done")) && isCurrent(2));
  }

  private String status() {
    ClusterStatus status = await(ClusterStatus.of(node(0)));
    return status.headline() + " / " + status.next() + " / " + node(2).state().note() + " / " + node(2).conditions();
  }

  /** Orders a repair. The order may be rejected or carried out, but the server must work afterwards. */
  private void assertVotesAfterOrder() {
    // a handler, because polling could miss a short stop
    Promise<Void> stopped = Promise.promise();
    node(2).onChange(state -> {
      if (state.lastIndex() == 0 || !state.running()) {
        stopped.tryComplete();
      }
    });
    await(node(2).vitals());
    if (await(node(0).repair("s2").map(true).otherwise(false))) {
      until("it has stopped", stopped.future()::isComplete);
      assertTrue(soon(() -> node(2).state().running() && node(2).state().lastIndex() > 0), this::status);
    }
  }

  @Test
  @Tag("full")
  void aMachineThatIsNewerThanTheLeadersSnapshotGetsNoCommandTwice() {
    start(server -> verticle(server, new Journal()));
    write("", "old");
    IntStream.range(0, SERVERS).forEach(server -> await(await(node(server).snapshot()).close()));
    IntStream.range(0, SERVERS).forEach(this::stop);
    start(server -> verticle(server, new Journal()).machine("added", new Journal()));
    write("added", "x", "y");

    repair();
    write("added", "z");
    assertEquals("x y z", Waiting.answer(() -> node(2).machine("added").read(Buffer.buffer())).toString());
  }

  /** Flips one bit of a file. A negative offset counts from the end. */
  private static void flip(Path file, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[offset < 0 ? bytes.length + offset : offset] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  @Tag("full")
  void aDatabaseThatIsNewerThanTheLeadersSnapshotGetsNoCommandTwice() throws IOException {
    start(server -> verticle(server, new Journal()));
    write("", "old".repeat(1_000));
    await(await(node(0).snapshot()).close());
    IntStream.range(0, SERVERS).forEach(this::stop);
    IntFunction<RaftVerticle> next = server -> verticle(server, new Journal())
      .machine("added", new Database(databases.get(server)));
    start(next);
    write("added", "x", "y");
    stop(2);
    flip(folder.resolve("s2/0000000000000000001.log"), 2_000);

    servers[2] = next.apply(2);
    await(vertx.deployVerticle(servers[2]));
    write("added", "z");
    assertEquals("xyz", repaired.written.text());
  }

  @Test
  @Tag("full")
  void aDatabaseIsNotAskedForASnapshotAfterItsRestoreHasFailed() throws IOException {
    start(this::onDatabase);
    write("", "x");
    Disk.Version durable = repaired.written;
    for (int i = 0; i < 3; i++) {
      write("", "y".repeat(900_000));
      await(await(node(2).snapshot()).close());
    }
    stop(2);
    repaired.written = durable;
    try (Stream<Path> files = Files.list(folder.resolve("s2/snapshots"))) {
      flip(files.filter(file -> file.toString().endsWith(".snapshot")).max(Path::compareTo).orElseThrow(), -100_000);
    }

    servers[2] = onDatabase(2);
    await(vertx.deployVerticle(servers[2]).otherwiseEmpty());
    assertFalse(repaired.usedWhileClosed);
    write("", "z");
  }

  @Test
  @Tag("full")
  void theRepairOfADatabaseOutlastsALossOfPower() {
    start(this::onDatabase);
    write("", "x", "y");
    repaired.written = new Disk.Version(repaired.written.index(), "wrong");
    repaired.durable = repaired.written;
    repair();
    assertEquals("xy", repaired.written.text());

    Disk.Version durable = repaired.durable;
    stop(2);
    repaired.written = durable;
    servers[2] = onDatabase(2);
    await(vertx.deployVerticle(servers[2]));
    write("", "z");
    assertEquals("xyz", repaired.written.text());
  }

  @Test
  @Tag("full")
  void aDatabaseThatCannotBeReadDoesNotEndItsServer() {
    start(this::onDatabase);
    write("", "x");
    repaired.snapshots = Optional.of(() -> Future.failedFuture(new IOException("block checksum mismatch")));
    assertVotesAfterOrder();
  }

  @Test
  @Tag("full")
  void aServerWhoseApplyHangsGoesOnVoting() {
    start(this::onDatabase);
    write("", "x");
    Promise<Void> hanging = Promise.promise();
    repaired.applying = hanging.future();
    Waiting.answer(() -> node(0).request(Buffer.buffer("y")));
    until("it hangs", () -> repaired.batches == 2);
    try {
      assertVotesAfterOrder();
    } finally {
      hanging.complete();
    }
  }

  @Test
  @Tag("full")
  void aMachineWithoutSnapshotsDoesNotWaitForOne() {
    start(server -> verticle(server, (index, command) -> Future.succeededFuture(command)));
    write("", "x");
    assertVotesAfterOrder();
  }

  @Test
  @Tag("full")
  @ExpectSevere("event=StateMachineFailed")
  void aStopDuringTheCopyOfTheDatabaseUnlocksTheFolder() {
    start(this::onDatabase);
    write("", "x");
    repaired.applying = Future.failedFuture("a bug");
    Waiting.answer(() -> node(0).request(Buffer.buffer("y")));
    until("it has failed", () -> node(2).state().note().contains("has failed"));
    Promise<Void> copying = Promise.promise();
    Promise<Optional<Buffer>> chunk = Promise.promise();
    repaired.snapshots = Optional.of(() -> Future.succeededFuture(Optional.of(() -> {
      copying.tryComplete();
      return chunk.future();
    })));
    Waiting.answer(() -> node(0).repair("s2"));
    await(copying.future());
    Future<Void> stopped = node(2).stop();
    until("it has stopped", () -> !node(2).state().running());
    chunk.complete(Optional.empty());
    await(stopped);
    stop(2);

    servers[2] = onDatabase(2);
    assertEquals("", await(vertx.deployVerticle(servers[2]).map("").otherwise(Throwable::getMessage)));
  }

  @Test
  @Tag("full")
  void filesThatArePutBackAreNotAppliedAgain() throws IOException {
    start(this::onDatabase);
    write("", "x", "y");
    IntStream.range(0, SERVERS).map(server -> 2 - server).forEach(this::stop);
    Path data = folder.resolve("s2");
    Files.createFile(data.resolve("repair-copying"));

    String survivor = Program.run("recover", data, "--dry-run", "--offline").ends(ExitCode.OK).out().trim();
    Program.run("recover", data, "--survivors", survivor, "--offline", "--accept-data-loss", "--reason", "fire")
      .ends(ExitCode.OK);
    servers[2] = onDatabase(2);
    await(vertx.deployVerticle(servers[2]));
    Waiting.answer(() -> node(2).request(Buffer.buffer("z")));
    assertEquals("xyz", repaired.written.text());
  }

  /** A state machine that stores its state itself, as state machines did before there was {@link DiskStateMachine}. */
  private record Stored(Disk files) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      files.written = new Disk.Version(index, files.written.text() + command);
      return Future.succeededFuture(Buffer.buffer());
    }

    @Override
    public Future<Long> lastApplied() {
      return new Database(files).open();
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return new Database(files).snapshot();
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return new Database(files).restore(index, chunks);
    }
  }

  @Test
  @Tag("full")
  void aStoredStateIsKeptByARepairInItsFirstProcess() {
    start(server -> verticle(server, new Stored(databases.get(server))));
    write("", "x");
    repair();
    assertFalse(repaired.restores > 0 && Files.notExists(folder.resolve("s2/aside-1/snapshots")),
      "the state was replaced, and there is no copy of it");
  }
}
