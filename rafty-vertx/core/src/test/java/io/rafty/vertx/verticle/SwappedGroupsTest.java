package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.http.GroupRouter;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A planted bug: one server swaps the messages of two groups. Nodes must refuse them, since the cluster ids differ. */
@Tag("full")
@Tag("full")
class SwappedGroupsTest {

  private static final int SERVERS = 3;
  private static final int WRONG = 2;
  private static final String HOST = "127.0.0.1";

  private final Vertx vertx = Vertx.vertx();
  private final List<GroupRouter> routers = new ArrayList<>();
  private final List<HttpPeers> peers = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();
  private final Map<String, Context> contexts = new HashMap<>();
  private final Map<String, RaftNode> nodes = new HashMap<>();
  private final Map<String, List<String>> journals = new HashMap<>();

  @AfterEach
  void close() {
    await(Future.join(nodes.values().stream().map(RaftNode::stop).toList()));
    await(vertx.close());
  }

  private void start(String... groups) {
    RaftOptions any = new RaftOptions().setNodeId("any")
      .setSecurity(new SecurityOptions().setInsecure(true));
    for (int server = 0; server < SERVERS; server++) {
      routers.add(GroupRouter.create(vertx, any));
      Router all = Router.router(vertx);
      routers.get(server).mountPeers(all);
      HttpServer http = await(vertx.createHttpServer().requestHandler(all).listen(0, HOST));
      addresses.add(HOST + ":" + http.actualPort());
    }
    List<Future<?>> all = new ArrayList<>();
    for (int server = 0; server < SERVERS; server++) {
      RaftOptions options = new RaftOptions().setNodeId("server" + server).setPeers(addresses);
      peers.add(HttpPeers.create(vertx, options));
      for (String group : groups) {
        all.add(start(server, group, options));
      }
    }
    await(Future.all(all));
  }

  private Future<Void> start(int server, String group, RaftOptions options) {
    String path = "/groups/" + group;
    List<String> journal = new CopyOnWriteArrayList<>();
    journals.put(server + group, journal);
    Context context = vertx.getOrCreateContext();
    contexts.put(server + group, context);
    Promise<RaftNode> made = Promise.promise();
    context.runOnContext(hop -> made.complete(RaftNode.create(vertx,
      new RaftOptions(options).setAddress(addresses.get(server) + path)
        .setPeers(addresses.stream().map(address -> address + path).toList()),
      InMemoryLog.create(), SnapshotStore.none(), TypedStateMachine.create(Codec.text(), Codec.text(), command -> {
        journal.add(command);
        return command;
      }), peers.get(server).group(group, addresses))));
    RaftNode node = await(made.future());
    nodes.put(server + group, node);
    Postmortem.of("server" + server + " of group " + group, node::state);
    mount(server, group, group);
    return nodes.get(server + group).start();
  }

  private void mount(int server, String name, String group) {
    Promise<Void> mounted = Promise.promise();
    contexts.get(server + group).runOnContext(hop -> {
      Router none = Router.router(vertx);
      routers.get(server).mount(name, nodes.get(server + group), none, none);
      mounted.complete();
    });
    await(mounted.future());
  }

  private NodeState state(int server, String group) {
    return nodes.get(server + group).state();
  }

  private void swap(String one, String other) {
    for (String group : List.of("a", "b")) {
      routers.get(WRONG).unmount("a", nodes.get(WRONG + group));
      routers.get(WRONG).unmount("b", nodes.get(WRONG + group));
    }
    mount(WRONG, "a", one);
    mount(WRONG, "b", other);
  }

  @Test
  void messagesForTheWrongGroupChangeNothing() {
    start("a", "b");
    for (String group : List.of("a", "b")) {
      until("both know a leader", () -> Stream.of(0, WRONG)
        .allMatch(server -> state(server, group).leaderId().isPresent()));
      await(nodes.get("0" + group).request(Buffer.buffer(group + 1)));
      until("the command is applied", () -> journals.get(WRONG + group).size() == 1);
      await(nodes.get("0" + group).transferLeadership("server0"));
    }
    List<NodeState> before = List.of(state(WRONG, "a"), state(WRONG, "b"));
    swap("b", "a");
    for (int i = 2; i <= 20; i++) {
      await(nodes.get("0a").request(Buffer.buffer("a" + i)));
      await(nodes.get("1b").request(Buffer.buffer("b" + i)));
    }
    assertRefused(before.get(0).configuration().clusterId(), "a");
    for (NodeState was : before) {
      String group = was == before.get(0) ? "a" : "b";
      assertEquals(List.of(group + 1), journals.get(WRONG + group));
      assertEquals(was.configuration(), state(WRONG, group).configuration());
      assertTrue(state(WRONG, group).lastIndex() <= was.lastIndex() + 1, "nothing of the other group is in its log");
    }
    swap("a", "b");
    until("all commands are applied", () -> List.of("a", "b").stream()
      .allMatch(group -> journals.get(WRONG + group).equals(journals.get("0" + group))
        && journals.get(WRONG + group).size() == 20));
  }

  private void assertRefused(String clusterId, String group) {
    Future<AppendEntriesResponse> misled = peers.get(0).group(group, addresses)
      .connect(addresses.get(WRONG) + "/groups/" + group)
      .appendEntries(new AppendEntries(clusterId, new ServerId("1", 1), 99, new ServerId("server0", 1), 0, 0,
        List.of(), 0));
    assertEquals(RejectedException.Reason.FOREIGN_CLUSTER,
      assertThrows(RejectedException.class, () -> await(misled)).reason());
  }
}
