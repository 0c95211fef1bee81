package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.ReplicatedMachine;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The servers of one fixture, on its folders. They keep the addresses that the data has, but these are only names:
 * servers reach each other within the process, and serve clients at any free port.
 *
 * <p>A node is named by the path of its routes: empty, or that of its group.
 */
final class StoredCluster implements AutoCloseable {

  static final List<String> GROUPS = List.of("/groups/orders", "/groups/users", "/groups/idle");

  private static final String HOST = "127.0.0.1";
  private static final int MAX_VALUE_BYTES = 100_000;

  private record Server(int port, Map<String, RaftNode> nodes) {
  }

  private final Vertx vertx = Vertx.vertx();
  private final WebClient web = WebClient.create(vertx);
  private final InProcessPeers network = InProcessPeers.create();
  private final List<Server> servers = new ArrayList<>();
  private final String fixture;
  private final Path folder;
  private final List<String> addresses;

  /** No server runs yet. Theirs are the folders 1, 2 and so on in that folder. */
  StoredCluster(String fixture, Path folder, JsonArray ports) {
    this.fixture = fixture;
    this.folder = folder;
    this.addresses = ports.stream().map(port -> "localhost:" + port).toList();
  }

  /** Starts all servers, and waits until they agree. */
  void start() {
    for (int server = 0; server < addresses.size(); server++) {
      // Short times, because every start waits for an election; what a slow machine then rejects is asked again.
      RaftOptions options = new RaftOptions().setNodeId(String.valueOf(server + 1)).setHost(HOST).setPort(0)
        .setAddress(addresses.get(server)).setDataFolder(folder.resolve(String.valueOf(server + 1)).toString())
        .setHeartbeatInterval(30).setMinElectionTimeout(200).setMaxElectionTimeout(400)
        .setRequestTimeout(Waiting.HANGS);
      servers.add(fixture.equals("groups") ? withGroups(options) : withOneNode(options));
    }
    awaitAgreement();
  }

  private Server withOneNode(RaftOptions options) {
    RaftVerticle verticle = switch (fixture) {
      case "kv", "backup", "migrated" -> keyValues(RaftVerticle.create(options, KeyValueStateMachine.create()));
      case "machines" -> keyValues(RaftVerticle.create(options, KeyValueStateMachine.create()))
        .machine("archive", KeyValueStateMachine.create()).routes((router, node) -> {
          Router archive = Router.router(vertx);
          mount(archive, node.machine("archive"));
          router.route("/archive/*").subRouter(archive);
        });
      case "shared" -> RaftVerticle.create(withReusedFiles(options), SharedStateMachine.create());
      default -> throw new IllegalArgumentException("there are no servers for the fixture '" + fixture + "'");
    };
    RaftNode node = deploy(verticle, options, "");
    return new Server(verticle.actualPort(), Map.of("", node));
  }

  private static RaftOptions withReusedFiles(RaftOptions options) {
    options.setSegmentBytes(4096).getSnapshots().setLogBytes(8192);
    return options;
  }

  private Server withGroups(RaftOptions options) {
    RaftGroups groups = RaftGroups.create(options);
    await(vertx.deployVerticle(groups));
    Map<String, RaftNode> nodes = new TreeMap<>();
    for (String path : GROUPS) {
      RaftVerticle group = groups.verticle(path.replace("/groups/", ""), KeyValueStateMachine.create());
      nodes.put(path, deploy(keyValues(group), options, path));
    }
    return new Server(groups.actualPort(), nodes);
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
        return Future.succeededFuture(addresses.stream().map(address -> address + path).toList());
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

  /** Waits until all running servers have a leader, and have applied the same whole log. */
  void awaitAgreement() {
    for (String path : servers.get(0).nodes().keySet()) {
      until("agreement of the nodes at '" + path + "/'", () -> {
        List<NodeState> states = servers.stream().map(server -> running(server.nodes().get(path))).toList();
        return states.stream().allMatch(state -> state.leaderId().isPresent()
          && state.configuration().voters().size() >= servers.size()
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

  /** The number of running servers. They are counted from 0. */
  int size() {
    return servers.size();
  }

  int port(int server) {
    return servers.get(server).port();
  }

  void stopLastServer() {
    servers.remove(size() - 1).nodes().values().forEach(node -> await(node.stop()));
  }

  void snapshot(int server, String path) {
    await(answer(servers.get(server).nodes().get(path)::snapshot).close());
  }

  RaftSharedData sharedData(int server) {
    return RaftSharedData.create(vertx, (ReplicatedMachine) servers.get(server).nodes().get(""),
      new SharedDataOptions().setLeaseMillis(3000));
  }

  /** The id and the members of each cluster, as that server knows them. */
  JsonObject clusters(int server) {
    JsonObject clusters = new JsonObject();
    servers.get(server).nodes().forEach((path, node) -> clusters.put(path, JsonObject.of(
      "clusterId", node.state().configuration().clusterId(),
      "members", new JsonArray(node.state().configuration().members().stream()
        .map(member -> JsonObject.of("id", member.id(), "address", member.address(), "role", member.role().name()))
        .sorted(Comparator.comparing(member -> member.getString("id"))).toList()))));
    return clusters;
  }

  void assertClusters(JsonObject expected) {
    for (int server = 0; server < size(); server++) {
      assertEquals(expected, clusters(server), "ids and members at server " + (server + 1));
    }
  }

  /** Sends a request until it is not rejected for the moment. */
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
