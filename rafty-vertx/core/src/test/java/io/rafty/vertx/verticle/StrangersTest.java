package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Codec;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Member;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.internal.transport.wire.CommandNumber;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mistakes and attacks by operators, clients and strangers, on three servers with real sockets. After each, every
 * server takes commands, and again after a restart of all.
 */
@Tag("full")
class StrangersTest {

  private static final String HOST = "127.0.0.1";
  private static final int SERVERS = 3;
  /** A command at which the state machine throws, until its bug is fixed. */
  private static final String POISON = "poison";

  private static final Codec<String> COMMANDS = Codec.json(command -> new JsonObject().put("say", command),
    json -> Objects.requireNonNull(json.getString("say"), "say"));
  private static final Map<String, String> NO_HEADERS = Map.of();

  private final Vertx vertx = Vertx.vertx();
  private final WebClient client = WebClient.create(vertx);
  private final Map<Integer, RaftVerticle> servers = new TreeMap<>();
  private final Map<Integer, String> deployments = new TreeMap<>();
  private List<Integer> ports = List.of();

  @TempDir
  private Path folder;

  @BeforeEach
  void start() throws IOException {
    ports = FreePorts.take(SERVERS + 4);
    IntStream.range(0, SERVERS).forEach(this::start);
    assertServing();
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private static String apply(String command) {
    if (command.equals(POISON)) {
      throw new IllegalStateException("who would write that?");
    }
    return command + "!";
  }

  private static String say(String what) {
    return COMMANDS.encode(what).toString();
  }

  private String address(int number) {
    return HOST + ":" + ports.get(number);
  }

  private RaftOptions options(int number) {
    return new RaftOptions().setNodeId("server" + number).setHost(HOST).setPort(ports.get(number))
      .setPeers(IntStream.range(0, SERVERS).mapToObj(this::address).toList()).setRequestTimeout(2000)
      .setMinElectionTimeout(250).setMaxElectionTimeout(500)
      .setDataFolder(folder.resolve("server" + number).toString());
  }

  private void start(int number) {
    start(number, options(number));
  }

  private void start(int number, RaftOptions options) {
    RaftVerticle server = RaftVerticle.create(options,
      TypedStateMachine.create(COMMANDS, Codec.text(), StrangersTest::apply));
    Postmortem.of("server" + number, () -> server.node().state());
    servers.put(number, server);
    deployments.put(number, await(vertx.deployVerticle(server)));
  }

  private void stop(int number) {
    servers.remove(number);
    await(vertx.undeploy(deployments.remove(number)));
  }

  private HttpResponse<Buffer> post(int number, String path, String body, Map<String, String> headers) {
    var request = client.post(ports.get(number), HOST, path).putHeader("Content-Type", "application/json");
    headers.forEach(request::putHeader);
    return await(request.sendBuffer(Buffer.buffer(body)));
  }

  /** Retries until a leader has answered: the cluster briefly loses its leader when the machine stalls. */
  private HttpResponse<Buffer> postToLeader(String path, String body) {
    HttpResponse<Buffer> response = post(1, path, body, NO_HEADERS);
    while (response.statusCode() == 503) {
      response = post(1, path, body, NO_HEADERS);
    }
    return response;
  }

  private void assertServing() {
    servers.keySet().forEach(number -> until("server " + number + " takes a command", () ->
      post(number, "/command", say("hello"), NO_HEADERS).bodyAsString().equals("hello!")));
  }

  private void assertServingAfterARestartToo() {
    assertServing();
    restart();
  }

  private void restart() {
    List<Integer> all = List.copyOf(servers.keySet());
    all.forEach(this::stop);
    all.forEach(this::start);
    assertServing();
  }

  private NodeState leader() {
    until("there is a leader", () -> servers.values().stream().anyMatch(server -> server.node().state().isLeader()));
    return servers.values().stream().map(server -> server.node().state()).filter(NodeState::isLeader).findFirst()
      .orElseGet(this::leader);
  }

  private List<String> members() {
    return leader().configuration().members().stream().map(member -> member.id()).toList();
  }

  @Test
  void anOperatorAddsMembersThatDoNotExist() {
    Map<String, String> reasons = Map.of("nonsense", "MALFORMED", "localhost", "MALFORMED", HOST, "MALFORMED", "",
      "MALFORMED", "http://" + address(3), "MALFORMED", "localhost:" + ports.get(0), "INVALID_CHANGE", address(0),
      "INVALID_CHANGE", address(3), "CHANGE_NOT_MADE");
    reasons.forEach((address, reason) -> {
      String change = MembershipChange.NONE.adding("server9", address).toJson().encode();
      until(address + " is " + reason, () -> post(1, "/members", change, NO_HEADERS).bodyAsString().contains(reason));
    });
    assertEquals(List.of("server0", "server1", "server2"), members());
    assertServingAfterARestartToo();
  }

  /** The leader would replicate to itself, or count a voter that does not exist. */
  @Test
  void aServerIsStartedWithTheAddressOfAnother() {
    for (int number = 3; number < 5; number++) {
      int newcomer = number;
      start(number, options(number).setAddress(address(0)));
      until("its note names the address", () -> servers.get(newcomer).node().state().note().contains(address(0)));
    }
    assertEquals(List.of("server0", "server1", "server2"), members());
    stop(3);
    stop(4);
    assertServingAfterARestartToo();
  }

  /** Otherwise it would apply the commands of this one, and return nonsense as soon as it leads. */
  @Test
  void aServerOfAnotherApplicationIsStartedWithTheseAddresses() {
    RaftVerticle other = RaftVerticle.create(options(3).setPriority(1), KeyValueStateMachine.create());
    String deployment = await(vertx.deployVerticle(other));
    until("the operator is told", () -> other.node().state().note().contains("runs another application"));
    assertEquals(List.of("server0", "server1", "server2"), members());
    await(vertx.undeploy(deployment));
    assertServingAfterARestartToo();
  }

  /** Each has a new id, as pods have, and no operator removes it. Later majorities must not need its vote. */
  @Test
  void serversComeAndGo() {
    start(3);
    start(4);
    until("both are voters", () -> leader().configuration().voters().size() == 5);
    List.of(3, 4).forEach(this::stop);
    for (int number = 5; number < 7; number++) {
      int pod = number;
      start(pod);
      until("it is a member", () -> members().contains("server" + pod));
      assertServing();
      stop(pod);
    }
    assertServingAfterARestartToo();
    until("the stopped servers are no voters any more", () -> servers.values().stream()
      .map(server -> server.node().state().configuration())
      .allMatch(members -> members.voters().size() == SERVERS && !members.joint()));
    stop(2);
    assertServing();
  }

  /** The operator opens it in a browser that can reach these servers. */
  @Test
  void aPageOfAnotherSiteSendsRequests() {
    String change = MembershipChange.NONE.removing("server2").toJson().encode();
    assertEquals(403, post(1, "/members", change, Map.of("Origin", "http://evil.example")).statusCode());
    assertEquals(403, post(1, "/members", change, Map.of("Sec-Fetch-Site", "cross-site")).statusCode());
    // the name of the site now leads to this machine
    for (String path : List.of("/backup", "/status")) {
      assertEquals(403, await(client.get(ports.get(1), HOST, path).virtualHost("evil.example").send()).statusCode());
    }
    assertEquals(List.of("server0", "server1", "server2"), members());
    assertServingAfterARestartToo();
  }

  @Test
  void aClientSendsInvalidCommands() {
    for (String garbage : List.of("garbage", "{}", "[]", "\0", "{".repeat(5000))) {
      assertEquals(422, postToLeader("/command", garbage).statusCode(), garbage);
    }
    assertServingAfterARestartToo();
  }

  /** Every server fails at the same entry, and stops once an operator has skipped it, to be started again. */
  @Test
  @ExpectSevere({"who would write that?", "is now skipped"})
  void theStateMachineThrows() {
    post(1, "/command", say(POISON), NO_HEADERS);
    until("the note names the entry", () -> leader().note().contains("entry"));
    long entry = leader().lastApplied() + 1;
    assertEquals(200, postToLeader("/skip", "{\"index\":" + entry + "}").statusCode());
    until("all have stopped", () -> servers.values().stream().noneMatch(server -> server.node().state().running()));
    restart();
    assertServingAfterARestartToo();
  }

  private Throwable refusal(Function<Peer, Future<?>> request) {
    return refusal(0, request);
  }

  private Throwable refusal(int receiver, Function<Peer, Future<?>> request) {
    HttpPeers peers = HttpPeers.create(vertx, options(1).setMaxElectionTimeout(Waiting.HANGS));
    Throwable refused = GuardedServers.failure(request.apply(peers.connect(address(receiver))));
    await(peers.close());
    return refused;
  }

  /** With impossible terms, entries and leaders. Servers that believed one could never elect a leader again. */
  @Test
  void aStrangerSendsMessagesThatNoServerSends() {
    Configuration members = leader().configuration();
    String cluster = members.clusterId();
    ServerId receiver = members.member("server0").orElseThrow().serverId();
    ServerId sender = members.member("server1").orElseThrow().serverId();
    long now = leader().term();
    for (long term : new long[] {Long.MAX_VALUE, 1L << 60, -1}) {
      refusal(peer -> peer.appendEntries(new AppendEntries(cluster, receiver, term, sender, 1, 1, List.of(), 1)));
      refusal(peer -> peer.requestVote(new RequestVote(cluster, receiver, term, sender, 9, term, false)));
    }
    refusal(peer -> peer.appendEntries(new AppendEntries(cluster, receiver, now, sender, 1, now + 7, List.of(), 1)));
    refusal(peer -> peer.appendEntries(new AppendEntries(cluster, receiver, now, receiver, 1, 1, List.of(), 1)));
    assertServing();
    aSecondLeaderIsRefused(members);
    assertServingAfterARestartToo();
  }

  private void aSecondLeaderIsRefused(Configuration members) {
    until("the leader itself has refused another one of its term", () -> {
      NodeState leader = leader();
      ServerId receiver = members.member(leader.id()).orElseThrow().serverId();
      ServerId sender = members.members().stream().map(Member::serverId).filter(each -> !each.equals(receiver))
        .findFirst().orElseThrow();
      return refusal(Integer.parseInt(leader.id().replace("server", "")), peer -> peer.appendEntries(
        new AppendEntries(members.clusterId(), receiver, leader.term(), sender, 1, 1, List.of(), 1))).getMessage()
        .contains("claims to be the leader of term");
    });
  }

  /** An operator mixed up two clusters, and the other one has a leader of the same name. */
  @Test
  void messagesOfAnotherClusterNameThisLeader() {
    ServerId receiver = leader().configuration().member("server0").orElseThrow().serverId();
    ServerId sender = leader().configuration().member(leader().id()).orElseThrow().serverId();
    until("a round in which the machine does not stall", () -> {
      long term = leader().term();
      for (int message = 1; message <= 20; message++) {
        long later = term + message;
        Throwable refused = refusal(peer -> peer.appendEntries(new AppendEntries("another", receiver, later, sender, 1,
          1, List.of(), 1)));
        assertEquals(RejectedException.Reason.FOREIGN_CLUSTER, ((RejectedException) refused).reason());
      }
      assertServing();
      return leader().term() == term;
    });
    assertServingAfterARestartToo();
  }

  /** Skipped numbers take memory, too: 45 KB of such commands once filled every heap. */
  @Test
  void aClientBeginsThousandsOfSessions() {
    for (int round = 0; round < 40; round++) {
      int first = 100 * round;
      await(Future.join(IntStream.range(first, first + 100).mapToObj(session -> CommandNumber.header("s" + session,
        999_999_999_999_999_999L, 1, 0)).map(number -> client.post(ports.get(1), HOST, "/command")
        .putHeader(CommandNumber.HEADER, number).sendBuffer(Buffer.buffer(say("hello")))).toList()).otherwiseEmpty());
    }
    assertServingAfterARestartToo();
  }
}
