package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.DeletedGroup;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The servers that run on the folders of one fixture. They keep the addresses that are stored in the data, but those
 * addresses are only names: servers reach each other within the process, and serve clients at any free port.
 *
 * <p>A node is identified by the path of its routes. That path is empty unless the node belongs to a group.
 */
final class StoredCluster implements AutoCloseable {

  static final List<String> GROUPS = List.of("/groups/orders", "/groups/users", "/groups/idle");

  /**
   * The groups that still exist in the fixture "deleted-group". The second group has replaced a deleted group with the
   * same name.
   */
  static final List<String> REMAINING_GROUPS = List.of("/groups/kept", "/groups/again");

  /** In these fixtures, each server has a zone. */
  static final List<String> WITH_ZONES = List.of("transactions", "deleted-group");

  /** The number of voters. Any further server is a read replica. */
  private static final int VOTERS = 3;
  private static final String HOST = "127.0.0.1";
  private static final int MAX_VALUE_BYTES = 100_000;

  private record Server(int port, Map<String, RaftNode> nodes, RaftOptions options, Optional<RaftGroups> groups) {
  }

  private final Vertx vertx = Vertx.vertx();
  private final WebClient web = WebClient.create(vertx);
  private final InProcessPeers network = InProcessPeers.create();
  private final List<Server> servers = new ArrayList<>();
  private final List<DeletedGroup> deletions = new CopyOnWriteArrayList<>();
  private String fixture;
  private Function<RaftOptions, RaftVerticle> application = this::applicationOfFixture;
  private final Path folder;
  private final List<String> addresses;
  /** Servers of groups tell each other of deletions only over HTTP, so that fixture needs real ports as well. */
  private final List<Integer> realPorts;

  /** Creates the cluster without starting a server. The servers use the subfolders 1, 2 and so on of {@code folder}. */
  StoredCluster(String fixture, Path folder, JsonArray ports) throws IOException {
    this.fixture = fixture;
    this.folder = folder;
    this.addresses = ports.stream().map(port -> "localhost:" + port).toList();
    this.realPorts = fixture.equals("deleted-group") ? FreePorts.take(ports.size()) : List.of();
  }

  /** Creates the cluster for a deployment of a service, without starting a server. */
  StoredCluster(Function<RaftOptions, RaftVerticle> deployment, Path folder, JsonArray ports) throws IOException {
    this("deployment", folder, ports);
    this.application = deployment;
  }

  /** Starts all servers that do not run yet, and waits until they agree. */
  void start() {
    startRemainingServers();
    awaitAgreement();
  }

  void startRemainingServers() {
    while (size() < addresses.size()) {
      startNextServer();
    }
  }

  /** Starts all servers, and waits until each of the given servers has rejected its code for that reason. */
  void assertRejection(String reason, List<Integer> rejecting) {
    startRemainingServers();
    rejecting.forEach(server -> awaitRejection(reason, server));
  }

  void awaitRejection(String reason, int server) {
    until("server " + (server + 1) + " to reject its code with '" + reason + "'",
      () -> node(server, "").state().note().contains(reason));
  }

  /** Makes servers that start from now on use the state machine of another fixture. */
  void deployAs(String otherFixture) {
    fixture = otherFixture;
  }

  void startNextServer() {
    startServer(size());
  }

  /** Starts any server. If the start is expected to succeed, it must be the next server. */
  void startServer(int server) {
    String id = String.valueOf(server + 1);
    // Timeouts are short because every start waits for an election. Requests that a slow machine rejects are retried.
    RaftOptions options = new RaftOptions().setNodeId(id).setHost(HOST).setPort(0)
      .setAddress(addresses.get(server)).setDataFolder(folder.resolve(id).toString())
      .setZone(WITH_ZONES.contains(fixture) ? "zone-" + id : "").setReadReplica(server >= VOTERS)
      .setHeartbeatInterval(30).setMinElectionTimeout(200).setMaxElectionTimeout(400)
      .setRequestTimeout(Waiting.HANGS);
    switch (fixture) {
      case "groups" -> startWithGroups(options, GROUPS);
      case "deleted-group" -> startWithGroups(options, REMAINING_GROUPS);
      default -> servers.add(withOneNode(options));
    }
  }

  private Server withOneNode(RaftOptions options) {
    RaftVerticle verticle = application.apply(options);
    RaftNode node = deploy(verticle, options, "");
    return new Server(verticle.actualPort(), Map.of("", node), options, Optional.empty());
  }

  private RaftVerticle applicationOfFixture(RaftOptions options) {
    return switch (fixture) {
      case "kv", "backup", "migrated" -> keyValues(RaftVerticle.create(options, KeyValueStateMachine.create()));
      case "scoped-keys" -> RaftVerticle.create(options, KeyValueStateMachine.create()).routes((router, node) -> {
        router.route("/kv/*").handler(StoredKeys::identifyCaller);
        mount(router, node);
      });
      case "machines" -> keyValues(RaftVerticle.create(options, KeyValueStateMachine.create()))
        .machine("archive", KeyValueStateMachine.create()).routes((router, node) -> {
          Router archive = Router.router(vertx);
          mount(archive, node.machine("archive"));
          router.route("/archive/*").subRouter(archive);
        });
      case "shared" -> RaftVerticle.create(withReusedFiles(options), SharedStateMachine.create());
      case "jobs" -> RaftVerticle.create(options, SharedStateMachine.create());
      case "transactions", "transactions-backup" -> RaftVerticle.create(options, Lending.SERVICE.newMachine());
      default -> throw new IllegalArgumentException("there are no servers for the fixture '" + fixture + "'");
    };
  }

  private static RaftOptions withReusedFiles(RaftOptions options) {
    options.setSegmentBytes(4096).getSnapshots().setLogBytes(8192);
    return options;
  }

  private void startWithGroups(RaftOptions options, List<String> paths) {
    RaftOptions ofServer = new RaftOptions(options);
    if (!realPorts.isEmpty()) {
      ofServer.setPort(realPorts.get(size()))
        .setPeers(Stream.concat(addresses.stream(), realPorts.stream().map(port -> HOST + ":" + port)).toList());
    }
    RaftGroups groups = RaftGroups.create(ofServer).onDeleted(deletions::add);
    await(vertx.deployVerticle(groups));
    Server server = new Server(groups.actualPort(), new TreeMap<>(), options, Optional.of(groups));
    servers.add(server);
    paths.forEach(path -> deployGroup(server, path));
  }

  private void deployGroup(Server server, String path) {
    RaftVerticle group = server.groups().orElseThrow()
      .verticle(nameOf(path), server.options(), KeyValueStateMachine.create());
    server.nodes().put(path, deploy(keyValues(group), server.options(), path));
  }

  private static String nameOf(String path) {
    return path.replace("/groups/", "");
  }

  /** Deploys a group on all running servers. */
  void createGroup(String path) {
    servers.forEach(server -> deployGroup(server, path));
    awaitAgreement();
  }

  /** Waits until all running servers have removed the group. */
  void deleteGroup(String path) {
    int before = deletions.size();
    // The outcome is unknown to the caller, because the voters confirm with their real ports, not with the addresses
    // stored in the data.
    assertThrows(UnknownOutcomeException.class,
      () -> await(servers.get(0).groups().orElseThrow().delete(nameOf(path))));
    until("the deletion of " + path, () -> deletions.size() == before + size());
    servers.forEach(server -> server.nodes().remove(path));
  }

  /** The copies of deleted groups that these servers have removed since they started. */
  List<DeletedGroup> deletions() {
    return List.copyOf(deletions);
  }

  private static RaftVerticle keyValues(RaftVerticle verticle) {
    return verticle.routes(StoredCluster::mount);
  }

  private static void mount(Router router, ReplicatedMachine machine) {
    KvRoutes.mount(router, machine, MAX_VALUE_BYTES);
  }

  private RaftNode deploy(RaftVerticle verticle, RaftOptions options, String path) {
    await(vertx.deployVerticle(verticle.peers(new PeersProvider() {
      @Override
      public Future<List<String>> addresses() {
        return Future.succeededFuture(addresses.stream().limit(VOTERS).map(address -> address + path).toList());
      }

      @Override
      public Peer connect(String address) {
        return network.connect(address);
      }
    })));
    network.register(options.getAddress() + path, verticle.node());
    Postmortem.of(options.getNodeId() + path, verticle.node()::state);
    return verticle.node();
  }

  /** Waits until all running servers have a leader, have the same log, and have applied all of it. */
  void awaitAgreement() {
    for (String path : servers.get(0).nodes().keySet()) {
      until("agreement of the nodes at '" + path + "/'", () -> {
        List<NodeState> states = servers.stream().map(server -> running(server.nodes().get(path))).toList();
        return states.stream().allMatch(state -> state.leaderId().isPresent()
          && state.configuration().members().size() >= size()
          && state.configuration().voters().size() >= Math.min(size(), VOTERS)
          && state.lastApplied() == state.lastIndex() && state.lastIndex() == states.get(0).lastIndex());
      });
    }
  }

  private static NodeState running(RaftNode node) {
    if (node.ended().failed()) {
      throw new AssertionError("node " + node.state().id() + " has failed", node.ended().cause());
    }
    return node.state();
  }

  /** The number of running servers. Servers are numbered from 0. */
  int size() {
    return servers.size();
  }

  int port(int server) {
    return servers.get(server).port();
  }

  RaftNode node(int server, String path) {
    return servers.get(server).nodes().get(path);
  }

  void stopLastServer() {
    Server last = servers.remove(size() - 1);
    last.nodes().values().forEach(node -> await(node.stop()));
    last.groups().ifPresent(groups -> await(vertx.undeploy(groups.deploymentID())));
  }

  void snapshot(int server, String path) {
    await(answer(servers.get(server).nodes().get(path)::snapshot).close());
  }

  RaftSharedData sharedData(int server) {
    return sharedData(node(server, ""));
  }

  RaftSharedData sharedData(ReplicatedMachine machine) {
    return RaftSharedData.create(vertx, machine, new SharedDataOptions().setLeaseMillis(3000));
  }

  Buffer backup() {
    return ask(0, HttpMethod.GET, "/backup", Buffer.buffer(), Map.of()).body();
  }

  boolean hasCondition(int server, String kind) {
    return node(server, "").conditions().stream().anyMatch(condition -> condition.kind().equals(kind));
  }

  /** Returns the id and the members of each cluster, as that server knows them. */
  JsonObject clusters(int server) {
    JsonObject clusters = new JsonObject();
    servers.get(server).nodes().forEach((path, node) -> clusters.put(path, JsonObject.of(
      "clusterId", node.state().configuration().clusterId(),
      "members", new JsonArray(node.state().configuration().members().stream().map(StoredCluster::json)
        .sorted(Comparator.comparing(member -> member.getString("id"))).toList()))));
    return clusters;
  }

  private static JsonObject json(Member member) {
    JsonObject json = JsonObject.of("id", member.id(), "address", member.address(), "role", member.role().name());
    return member.zone().isEmpty() ? json : json.put("zone", member.zone()).put("readReplica", member.readReplica());
  }

  /**
   * Starts only the first server, and checks what it knows about the other servers and their zones. It has no majority,
   * so that knowledge must come from its folder.
   */
  void assertFirstServerKnows(JsonObject clusters) {
    startNextServer();
    until("the members at server 1", () -> servers.get(0).nodes().values().stream()
      .noneMatch(node -> running(node).configuration().members().isEmpty()));
    assertClusters(clusters);
  }

  void assertClusters(JsonObject expected) {
    for (int server = 0; server < size(); server++) {
      assertEquals(expected, clusters(server), "ids and members at server " + (server + 1));
    }
  }

  /** Sends a request, and retries it while it is rejected temporarily. */
  HttpResponse<Buffer> ask(int server, HttpMethod method, String path, Buffer body, Map<String, String> headers) {
    HttpRequest<Buffer> request = web.request(method, port(server), HOST, path);
    headers.forEach(request::putHeader);
    AtomicReference<HttpResponse<Buffer>> last = new AtomicReference<>();
    until("an answer to " + method + " " + path, () -> {
      servers.get(server).nodes().values().forEach(StoredCluster::running);
      last.set(await(request.sendBuffer(body)));
      return last.get().statusCode() != 503;
    });
    return last.get();
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
