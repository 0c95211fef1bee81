package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of three servers over real sockets and real files (Raft paper, section 7). */
@Tag("full")
class HttpSnapshotTest {

  private static final String HOST = "127.0.0.1";
  private static final int SERVERS = 3;
  private static final int LAST = SERVERS - 1;
  private static final int KEYS = 40;
  private static final int VALUE_BYTES = 2_000;
  private static final int CHUNK_BYTES = 4_096;
  private static final int MOST_IN_A_MESSAGE = 64 << 10;

  /** Records what the state machine has restored and applied since the server was started. */
  private static final class RecordingMachine implements StateMachine {

    private final KeyValueStateMachine store = KeyValueStateMachine.create();
    private final AtomicLong restoredTo = new AtomicLong();
    private final AtomicLong firstApplied = new AtomicLong();

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      firstApplied.compareAndSet(0, index);
      return store.apply(index, command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return store.query(query);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return store.snapshot();
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return store.restore(index, chunks).onSuccess(done -> restoredTo.set(index));
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final List<Integer> ports = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();
  private final Map<Integer, RaftVerticle> servers = new TreeMap<>();
  private final Map<Integer, String> deployments = new TreeMap<>();
  private final Map<Integer, RecordingMachine> machines = new TreeMap<>();
  private final List<InstallSnapshot> pieces = new CopyOnWriteArrayList<>();
  private int chunkBytes = CHUNK_BYTES;
  private long bytesPerSecond = SnapshotOptions.DEFAULT_MAX_BYTES_PER_SECOND;
  private volatile Consumer<InstallSnapshot> sending = piece -> { };
  private volatile Consumer<InstallSnapshotResponse> answered = answer -> { };

  @TempDir
  private Path folder;

  @BeforeEach
  void choosePorts() throws IOException {
    for (int port : FreePorts.take(SERVERS)) {
      ports.add(port);
      addresses.add(HOST + ":" + port);
    }
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private void start(int number) {
    RaftOptions options = new RaftOptions().setNodeId("server" + number).setHost(HOST).setPort(ports.get(number))
      .setAddress(addresses.get(number)).setPeers(addresses).setSegmentBytes(1 << 14)
      .setRequestTimeout(Waiting.HANGS).setMaxCommandBytes(VALUE_BYTES * 2).setMaxBytesPerAppend(VALUE_BYTES * 2)
      .setDataFolder(folder.resolve("server" + number).toString())
      .setSnapshots(new SnapshotOptions().setLogBytes(KEYS * VALUE_BYTES).setChunkBytes(chunkBytes)
        .setMaxBytesPerSecond(bytesPerSecond));
    RecordingMachine machine = new RecordingMachine();
    machines.put(number, machine);
    HttpPeers peers = HttpPeers.create(vertx, options);
    servers.put(number, RaftVerticle.create(options, machine).peers(new RecordedPeers(peers, piece -> {
      pieces.add(piece);
      sending.accept(piece);
    }, answer -> answered.accept(answer))));
    RaftVerticle server = servers.get(number);
    Postmortem.of("server" + number, () -> server.node().state());
    deployments.put(number, await(vertx.deployVerticle(server)));
  }

  private void stop(int number) {
    servers.remove(number);
    await(vertx.undeploy(deployments.remove(number)));
  }

  private void awaitLeader() {
    until("all know the leader", () -> servers.values().stream().anyMatch(server -> server.node().state().isLeader())
      && servers.values().stream().map(server -> server.node().state().leaderId()).distinct().count() == 1);
  }

  /** Writes every key once; the values differ from round to round. */
  private void writeAllKeys(int round) {
    for (int key = 0; key < KEYS; key++) {
      KvCommand put = KvCommand.put("k" + key, value(round, key), KvCommand.ANY);
      Waiting.answer(() -> servers.get(0).node().typed(KvCommand.CODEC, KvResult.CODEC).request(put));
    }
  }

  private static Buffer value(int round, int key) {
    return Buffer.buffer(("round " + round + " of key " + key + " ").repeat(VALUE_BYTES)).getBuffer(0, VALUE_BYTES);
  }

  private void assertAllHave(int round) {
    until("all servers have applied all entries", () -> servers.values().stream().map(server -> server.node().state())
      .flatMap(state -> Stream.of(state.lastApplied(), state.lastIndex())).distinct().count() == 1);
    for (int number : servers.keySet()) {
      for (int key = 0; key < KEYS; key++) {
        Buffer question = KvCommand.CODEC.encode(KvCommand.get("k" + key));
        KvResult found = KvResult.CODEC.decode(await(servers.get(number).node().readLocal(question)));
        assertEquals(value(round, key), found.value(), "k" + key + " of server " + number);
      }
    }
  }

  /** The last server is down while the others write so much that they discard the entries it needs next. */
  private void lastServerMissesSnapshots() {
    for (int number = 0; number < SERVERS; number++) {
      start(number);
    }
    awaitLeader();
    writeAllKeys(0);
    lastServerMissesMore();
  }

  private void lastServerMissesMore() {
    stop(LAST);
    awaitLeader();
    // the leader keeps its log for a follower that it takes to be alive
    Waiting.until("the leader has lost it", () -> servers.values().stream().map(RaftVerticle::node)
      .filter(node -> node.state().isLeader()).flatMap(leader -> await(leader.vitals()).followers().stream())
      .anyMatch(follower -> follower.id().equals("server" + LAST) && !follower.alive()));
    for (int round = 1; round <= 6; round++) {
      writeAllKeys(round);
    }
    pieces.clear();
  }

  @Test
  @Tag("full")
  void aFollowerThatWasDownReceivesASnapshotInPieces() {
    lastServerMissesSnapshots();
    start(LAST);
    assertAllHave(6);
    assertTrue(machines.get(LAST).restoredTo.get() > 0, "a snapshot was restored");
    List<InstallSnapshot> data = pieces.stream().filter(piece -> piece.data().length() > 0).toList();
    assertTrue(data.size() > KEYS * VALUE_BYTES / CHUNK_BYTES, () -> data.size() + " pieces");
    assertTrue(data.stream().allMatch(piece -> piece.data().length() <= CHUNK_BYTES));
    writeAllKeys(7);
    assertAllHave(7);
  }

  @Test
  @Tag("full")
  void aPieceMayBeLargerThanCommandsAndEntries() {
    chunkBytes = 2 * MOST_IN_A_MESSAGE;
    lastServerMissesSnapshots();
    start(LAST);
    assertAllHave(6);
    // after a late answer, as on a busy machine, the leader sends small pieces
    for (int again = 0; again < 10 && !hasSentALargePiece(); again++) {
      lastServerMissesMore();
      start(LAST);
      assertAllHave(6);
    }
    assertTrue(hasSentALargePiece());
  }

  private boolean hasSentALargePiece() {
    return pieces.stream().anyMatch(piece -> piece.data().length() > MOST_IN_A_MESSAGE + VALUE_BYTES * 4);
  }

  @Test
  @Tag("full")
  void aRestartRestoresTheSnapshotAndAppliesOnlyLaterEntries() {
    lastServerMissesSnapshots();
    start(LAST);
    assertAllHave(6);
    for (int number = 0; number < SERVERS; number++) {
      stop(number);
    }
    for (int number = 0; number < SERVERS; number++) {
      start(number);
    }
    awaitLeader();
    writeAllKeys(7);
    assertAllHave(7);
    machines.values().forEach(machine -> {
      assertTrue(machine.restoredTo.get() > 0, "a snapshot was restored");
      assertTrue(machine.firstApplied.get() > machine.restoredTo.get(), "no entry that the snapshot covers is applied");
    });
  }

  @Test
  void aSnapshotTransferResumesWhereTheConnectionBroke() {
    CutWire wire = new CutWire(vertx, ports.get(LAST));
    addresses.set(LAST, await(wire.open()));
    bytesPerSecond = KEYS * VALUE_BYTES;
    long enough = KEYS * VALUE_BYTES / 2;
    AtomicReference<InstallSnapshotResponse> cut = new AtomicReference<>();
    // by what is stored, not by what is sent: the chunks in flight are lost with the connection
    answered = answer -> {
      if (answer.offset() > enough && cut.compareAndSet(null, answer)) {
        pieces.clear();
        wire.cut();
      }
    };
    lastServerMissesSnapshots();
    start(LAST);
    assertAllHave(6);
    assertNotNull(cut.get(), "the connection was cut");
    assertTrue(machines.get(LAST).restoredTo.get() > 0, "a snapshot was restored");
    // if the machine stalls, another leader may take over, and send its own snapshot
    List<InstallSnapshot> after = pieces.stream()
      .filter(piece -> piece.data().length() > 0 && piece.term() == cut.get().term()).toList();
    assertTrue(after.stream().allMatch(piece -> piece.offset() > enough - CHUNK_BYTES), () -> "sent again: " + after
      .stream().map(piece -> piece.offset() + " of " + piece.snapshot().lastIncludedIndex()).toList());
  }
}
