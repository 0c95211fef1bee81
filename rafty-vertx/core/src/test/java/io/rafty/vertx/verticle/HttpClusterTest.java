package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rafty's scenarios over HTTP: five servers, real sockets, logs in files. */
class HttpClusterTest {

  private static final int SERVERS = 5;
  private static final String HOST = "127.0.0.1";

  private final Vertx vertx = Vertx.vertx();
  private final WebClient client = WebClient.create(vertx);
  private final Map<Integer, RaftVerticle> servers = new TreeMap<>();
  private final Map<Integer, String> deployments = new TreeMap<>();
  private final Map<Integer, List<String>> applied = new TreeMap<>();
  private final List<Integer> ports = new ArrayList<>();

  @TempDir
  private Path folder;

  @BeforeEach
  void choosePorts() throws IOException {
    ports.addAll(FreePorts.take(SERVERS));
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private RaftOptions options(int number) {
    return new RaftOptions().setNodeId("server" + number).setHost(HOST).setPort(ports.get(number))
      .setPeers(ports.stream().map(port -> HOST + ":" + port).toList()).setSegmentBytes(1 << 16)
      .setRequestTimeout(Waiting.HANGS)      .setDataFolder(folder.resolve("server" + number).toString());
  }

  private void start(int number, RaftOptions options) {
    List<String> commands = new CopyOnWriteArrayList<>();
    applied.put(number, commands);
    servers.put(number, RaftVerticle.create(options, TypedStateMachine.create(Codec.text(), Codec.text(), command -> {
      commands.add(command);
      return command + " is number " + commands.size();
    })));
    RaftVerticle server = servers.get(number);
    Postmortem.of("server" + number, () -> server.node().state());
    deployments.put(number, await(vertx.deployVerticle(server)));
  }

  private void startAll() {
    for (int number = 0; number < SERVERS; number++) {
      start(number, options(number));
    }
    awaitLeader();
  }

  private void stop(int number) {
    servers.remove(number);
    await(vertx.undeploy(deployments.remove(number)));
  }

  private void awaitLeader() {
    until("all servers know one leader", () -> servers.values().stream()
      .map(server -> server.node().state().leaderId()).distinct().toList().size() == 1
      && servers.values().stream().anyMatch(server -> server.node().state().isLeader()));
  }

  private String post(int number, String command) {
    var request = client.post(ports.get(number), HOST, "/command");
    var response = await(request.sendBuffer(Buffer.buffer(command)));
    while (response.statusCode() == 503) {
      response = await(request.sendBuffer(Buffer.buffer(command)));
    }
    assertEquals(200, response.statusCode(), response.bodyAsString());
    return response.bodyAsString();
  }

  private void awaitApplied(String... commands) {
    until("all servers have applied " + List.of(commands), () -> servers.keySet().stream()
      .allMatch(number -> applied.get(number).equals(List.of(commands))));
  }

  /** Each closes its port as soon as it is out, so the last answers must be on their way by then. */
  @Test
  void allServersLeaveAtOnce() {
    startAll();
    post(0, "first");
    awaitApplied("first");
    await(Future.all(servers.keySet().stream().map(number -> servers.get(number).node().leave(Waiting.HANGS)
      .compose(left -> vertx.undeploy(deployments.get(number)))).toList()));
  }

  @Test
  void commandsPostedToAnyServerAreInEveryLogAndEveryStateMachine() {
    startAll();
    assertEquals("first is number 1", post(0, "first"));
    awaitApplied("first");
    assertEquals("second is number 2", post(3, "second"));
    assertEquals("third is number 3", post(4, "third"));
    awaitApplied("first", "second", "third");
    for (int number = 0; number < SERVERS; number++) {
      stop(number);
      FileLog log = FileLog.create(vertx, options(number).getDataFolder(), 1 << 16);
      List<LogEntry> entries = await(log.open().compose(found -> log.read(1, 100, 1 << 20)));
      await(log.close());
      assertEquals(List.of("first", "second", "third"), entries.stream()
        .filter(entry -> entry.type() == EntryType.COMMAND)
        .map(entry -> Envelope.read(entry.data()).orElseThrow()).filter(envelope -> envelope.machine().isEmpty())
        .map(envelope -> envelope.command().toString())
        .filter(command -> !command.isEmpty()).toList());
    }
  }

  @Test
  void theLeaderStopsAndNothingIsLostWhenItReturns() {
    startAll();
    post(1, "first");
    int leader = Waiting.found("a leader", () -> servers.entrySet().stream()
      .filter(server -> server.getValue().node().state().isLeader()).findFirst()).getKey();
    stop(leader);
    awaitLeader();
    assertEquals("second is number 2", post((leader + 1) % SERVERS, "second"));
    start(leader, options(leader));
    awaitApplied("first", "second");
  }

  @Test
  @Tag("full")
  void allServersMoveToOtherPortsAtOnceAndKeepTheirState() throws IOException {
    startAll();
    post(2, "first");
    for (int number = 0; number < SERVERS; number++) {
      stop(number);
    }
    ports.clear();
    choosePorts();
    startAll();
    awaitApplied("first");
    until("the log knows the new addresses", () -> servers.get(0).node().state().configuration().members().stream()
      .allMatch(member -> ports.contains(Integer.parseInt(member.address().split(":")[1]))));
    post(2, "second");
    awaitApplied("first", "second");
  }

  private String noteOf(int number) {
    return servers.get(number).node().state().note();
  }

  /** It still runs at its old address, and only announces another one. */
  @Test
  @Tag("full")
  void aServerThatAnnouncesAWrongAddressIsToldAndStillServes() throws IOException {
    startAll();
    post(1, "first");
    stop(4);
    start(4, options(4).setAddress(HOST + ":" + FreePorts.take(1).get(0)));
    until("the server is told", () -> noteOf(4).contains("cannot reach this server at " + HOST));
    post(1, "second");
    awaitApplied("first", "second");
    assertEquals(HOST + ":" + ports.get(4), servers.get(1).node().state().configuration().member("server4")
      .orElseThrow().address());
  }

  @Test
  @Tag("full")
  void aNewServerThatAnnouncesAWrongAddressDoesNotJoin() throws IOException {
    start(0, options(0).setPeers(List.of()));
    String wrong = HOST + ":" + FreePorts.take(1).get(0);
    start(1, options(1).setAddress(wrong));
    until("the server is told", () -> noteOf(1).contains("cannot reach this server at " + wrong));
    assertEquals(1, servers.get(0).node().state().configuration().members().size());
  }

  @Test
  @Tag("full")
  void aServerThatCannotStartSaysWhy() {
    start(0, options(0).setPeers(List.of()));
    until("it leads", () -> servers.get(0).node().state().isLeader());
    assertTrue(failure(options(1).setPort(ports.get(0))) instanceof BindException);
    assertTrue(failure(options(1).setDataFolder(options(0).getDataFolder())).getMessage().contains("locked"));
    stop(0);
    Throwable foreign = failure(options(0).setNodeId("another").setPeers(List.of()));
    assertTrue(foreign instanceof LogUnavailableException && foreign.getMessage().contains("'server0'"),
      foreign::toString);
    start(1, options(1).setPeers(List.of()));
    until("it leads", () -> servers.get(1).node().state().isLeader());
    // it waits for an answer for one election timeout, and then starts without one
    Throwable otherCluster = failure(options(0).setPeers(List.of(HOST + ":" + ports.get(1)))
      .setMinElectionTimeout(30_000).setMaxElectionTimeout(60_000));
    assertTrue(otherCluster instanceof LogUnavailableException && otherCluster.getMessage().contains("cluster"),
      otherCluster::toString);
    assertTrue(failure(options(0).setAddress("nonsense")).getMessage().contains("'nonsense' is not an address"));
    assertThrows(IllegalArgumentException.class, () -> RaftVerticle.create(options(0).setHeartbeatInterval(0),
      TypedStateMachine.create(Codec.text(), Codec.text(), command -> command)));
  }

  private Throwable failure(RaftOptions options) {
    Future<String> deployed = vertx.deployVerticle(RaftVerticle.create(options,
      TypedStateMachine.create(Codec.text(), Codec.text(), command -> command)));
    return assertThrows(Exception.class, () -> await(deployed));
  }

  @Test
  void aStoppedNodeRejectsRequests() {
    start(0, options(0).setPeers(List.of()));
    RaftVerticle server = servers.get(0);
    stop(0);
    Future<Buffer> request = server.node().request(Buffer.buffer("late"));
    assertEquals(RejectedException.Reason.STOPPED,
      assertThrows(RejectedException.class, () -> await(request)).reason());
  }
}
