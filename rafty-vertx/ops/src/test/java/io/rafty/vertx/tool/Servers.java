package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.TypedNode;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Real servers with files and sockets, and a load of puts. */
public final class Servers implements AutoCloseable {

  private static final String HOST = "127.0.0.1";

  private final Vertx vertx = Vertx.vertx();
  private final Path folder;
  private final Supplier<StateMachine> machines;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, RaftVerticle> running = new TreeMap<>();
  private final Map<String, String> deployments = new TreeMap<>();
  private final Map<String, Buffer> acknowledged = new TreeMap<>();
  private Consumer<RaftOptions> adjustment = options -> { };
  private int puts;

  Servers(Path folder, Supplier<StateMachine> machines, String... ids) throws IOException {
    this.folder = folder;
    this.machines = machines;
    List<Integer> ports = FreePorts.take(ids.length);
    for (String id : ids) {
      addresses.put(id, HOST + ":" + ports.get(addresses.size()));
    }
  }

  public Servers(Path folder, String... ids) throws IOException {
    this(folder, KeyValueStateMachine::create, ids);
  }

  private Servers(Servers others) {
    folder = others.folder;
    machines = others.machines;
    addresses.putAll(others.addresses);
  }

  /** More servers with the same addresses and folders, which are started and stopped separately. */
  Servers beside() {
    return new Servers(this);
  }

  /** Changes the options of the servers that start from now on. */
  void adjust(Consumer<RaftOptions> change) {
    adjustment = change;
  }

  /** Runs the program with the address of one server in its environment. */
  Program rafty(String at, Object... args) {
    return Program.Shell.with(Map.of("RAFTY_SERVERS", address(at), "RAFTY_TIMEOUT", Waiting.HANGS + "ms")).run(args);
  }

  public Vertx vertx() {
    return vertx;
  }

  public String address(String id) {
    return addresses.get(id);
  }

  public Path data(String id) {
    return folder.resolve(id);
  }

  RaftVerticle server(String id) {
    return running.get(id);
  }

  /** Starts a server with these peers. */
  public void start(String id, List<String> peers) {
    await(tryStart(id, peers));
  }

  Future<String> tryStart(String id, List<String> peers) {
    String[] place = addresses.get(id).split(":");
    RaftOptions options = new RaftOptions().setNodeId(id).setHost(place[0]).setPort(Integer.parseInt(place[1]))
      .setPeers(peers.stream().map(addresses::get).toList()).setDataFolder(data(id).toString()).setSegmentBytes(1 << 14)
      .setSnapshots(new SnapshotOptions().setLogBytes(20_000)).setRequestTimeout(Waiting.HANGS);
    adjustment.accept(options);
    RaftVerticle verticle = RaftVerticle.create(options, machines.get());
    Postmortem.of(id, () -> verticle.node().state());
    return vertx.deployVerticle(verticle).onSuccess(deployment -> {
      running.put(id, verticle);
      deployments.put(id, deployment);
    });
  }

  public void startTogether(String... ids) {
    List<Future<String>> started = new ArrayList<>();
    for (String id : ids) {
      started.add(tryStart(id, List.of(ids)));
    }
    await(Future.all(started));
    awaitLeader();
  }

  public void stop(String id) {
    running.remove(id);
    await(vertx.undeploy(deployments.remove(id)));
  }

  public void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  /** A server that does not know the leader yet rejects requests. */
  void awaitLeader() {
    until("all servers know the leader", () -> {
      List<NodeState> states = running.values().stream().map(server -> server.node().state()).toList();
      return states.stream().anyMatch(NodeState::isLeader)
        && states.stream().map(NodeState::leaderId).distinct().count() == 1;
    });
  }

  /** All running servers are voters and have applied the whole log. */
  public void awaitVoters(int count) {
    until(count + " voters that have applied all entries", () -> running.values().stream().allMatch(server ->
      server.node().state().configuration().voters().size() == count
        && server.node().state().lastApplied() == latest()));
  }

  private long latest() {
    return running.values().stream().map(server -> server.node().state().lastIndex()).max(Comparator.naturalOrder())
      .orElse(0L);
  }

  private TypedNode<KvCommand, KvResult> node(String id) {
    return running.get(id).node().typed(KvCommand.CODEC, KvResult.CODEC);
  }

  /** Puts a new value of some key, and remembers it once it is acknowledged. */
  Future<KvResult> put(String at) {
    String key = "k" + puts % 50;
    Buffer value = Buffer.buffer(("value " + puts++ + " ").repeat(50));
    return node(at).request(KvCommand.put(key, value, KvCommand.ANY)).onSuccess(done -> acknowledged.put(key, value));
  }

  /** Puts a value once, under an idempotency key. Returns the answer of the state machine. */
  Buffer putOnce(String at, String idempotencyKey, String key) {
    return Waiting.answer(() -> running.get(at).node().request(idempotencyKey,
      KvCommand.CODEC.encode(KvCommand.put(key, Buffer.buffer("once"), KvCommand.ANY))));
  }

  public void put(String at, int count) {
    for (int i = 0; i < count; i++) {
      Waiting.answer(() -> put(at));
    }
  }

  /** All values that were acknowledged so far. */
  Map<String, Buffer> acknowledged() {
    return new TreeMap<>(acknowledged);
  }

  void has(String id, Map<String, Buffer> expected) {
    expected.forEach((key, value) -> {
      Buffer query = KvCommand.CODEC.encode(KvCommand.get(key));
      assertEquals(value, KvResult.CODEC.decode(await(running.get(id).node().readLocal(query))).value(), key + " of "
        + id);
    });
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
