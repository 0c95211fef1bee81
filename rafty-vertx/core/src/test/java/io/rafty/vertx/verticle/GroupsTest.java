package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.verticle.GroupServers.SERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Internals;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.node.peers.Peers;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three servers with several groups each, over HTTP and with logs in files. */
class GroupsTest {

  private static final int MANY = 50;

  @TempDir
  private Path folder;

  private GroupServers world;

  @BeforeEach
  void begin() {
    world = new GroupServers(folder);
  }

  @AfterEach
  void end() {
    world.close();
  }

  /** Status 503 means that the command was not applied, and can be retried. */
  private void assertPosted(int server, String group, String command, int number) {
    HttpResponse<Buffer> answer = world.post(server, "/groups/" + group + "/command", command);
    while (answer.statusCode() == 503) {
      answer = world.post(server, "/groups/" + group + "/command", command);
    }
    assertEquals(200, answer.statusCode(), answer.bodyAsString());
    assertEquals(command + " is number " + number + " of " + group, answer.bodyAsString());
  }

  @Test
  @Tag("full")
  void aGroupDoesNotTakeTheFolderOfOneWhoseNameDiffersOnlyInCase() throws IOException {
    world.deploy("orders");
    world.undeploy(0, "orders");
    if (!Files.exists(world.data(0, "Orders"))) {
      // as a file system that ignores case would
      Files.createSymbolicLink(world.data(0, "Orders"), world.data(0, "orders"));
    }

    String refusal = await(world.deploying(0, "Orders").map("deployed").otherwise(Throwable::getMessage));

    assertTrue(refusal.contains("is the same folder as 'orders'"), refusal);
  }

  @Test
  @Tag("full")
  void fiftyGroupsShareThreeServers() throws IOException {
    Set<Thread> ofEarlierTests = Thread.getAllStackTraces().keySet();
    String[] names = IntStream.range(0, MANY).mapToObj(number -> "group-" + number).toArray(String[]::new);
    world.deploy(names);
    for (int i = 0; i < MANY; i++) {
      assertPosted(i % SERVERS, names[i], "first", 1);
      assertPosted((i + 1) % SERVERS, names[i], "second", 2);
    }
    until("several servers lead", () -> Stream.of(names).flatMap(name -> world.states(name).stream())
      .filter(NodeState::isLeader).map(NodeState::id).distinct().count() > 1);
    assertTrue(world.threads.size() > 1, () -> "all groups run on one event loop: " + world.threads);
    // a server that is slow to start has its first connections replaced
    until("one connection from each other server",
      () -> world.wires.stream().allMatch(wire -> wire.connections() == SERVERS - 1));
    long disks = Thread.getAllStackTraces().keySet().stream()
      .filter(thread -> thread.getName().startsWith("rafty-") && !ofEarlierTests.contains(thread)).count();
    assertTrue(disks <= SERVERS * 8, () -> disks + " threads for disks");
    for (int server = 0; server < SERVERS; server++) {
      JsonObject listed = world.get(server, "/groups").bodyAsJsonObject();
      assertEquals(MANY, listed.getJsonArray("groups").size());
      assertTrue(size(world.data(server, names[0])) < 128 << 10, "an idle group has little on disk");
    }
  }

  private static long size(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  @Test
  void undeployingAGroupDoesNotAffectTheOthers() {
    world.deploy("a", "b", "c");
    assertPosted(0, "a", "x", 1);
    int left = world.leader("a");
    until("the other groups keep their leaders, unless the machine stalls", () -> {
      List<Long> before = terms("b", "c");
      world.undeploy(left, "a");
      world.awaitLeader("a");
      List<Long> after = terms("b", "c");
      await(world.deploying(left, "a"));
      return before.equals(after);
    });
    world.undeploy(left, "a");
    HttpResponse<Buffer> gone = world.post(left, "/groups/a/command", "y");
    assertEquals(404, gone.statusCode());
    assertEquals("NO_SUCH_GROUP", gone.bodyAsJsonObject().getString("error"));
    assertTrue(gone.bodyAsJsonObject().getString("reason").contains("'a'"), gone.bodyAsString());
    world.awaitLeader("a");
    assertPosted((left + 1) % SERVERS, "a", "y", 2);
    assertPosted(left, "b", "z", 1);
    await(world.deploying(left, "a"));
    until("it has caught up", () -> world.states("a").size() == SERVERS
      && world.states("a").stream().map(NodeState::lastApplied).distinct().count() == 1);
  }

  @Test
  void theCommandsThatGroupsForwardInBatchesKeepTheirOrderAndTheirResults() {
    List<String> groups = List.of("a", "b");
    world.deploy(groups.toArray(String[]::new));
    // several batches, in which large results have responses of their own
    List<String> commands = IntStream.range(0, 300).mapToObj(i -> i + "x".repeat(i % 7 == 0 ? 2_000 : 0)).toList();

    List<Future<List<Buffer>>> results = groups.stream().map(group -> forwardInOneTask(group, commands)).toList();

    for (String group : groups) {
      assertEquals(IntStream.range(0, commands.size())
        .mapToObj(i -> commands.get(i) + " is number " + (i + 2) + " of " + group).toList(),
        await(results.get(groups.indexOf(group))).stream().map(Buffer::toString).toList());
    }
  }

  /** Begins with a single command, which opens the follower's stream, and ends on the follower's context. */
  private Future<List<Buffer>> forwardInOneTask(String group, List<String> commands) {
    RaftNode follower = world.node((world.leader(group) + 1) % SERVERS, group).orElseThrow();
    return follower.request(Buffer.buffer("first")).compose(first -> {
      assertTrue(Internals.get(follower, "loop.peers") instanceof Peers peers
        && (peers.leaderReadsBatches() || follower.state().isLeader()));
      return Future.all(commands.stream().map(command -> follower.request(Buffer.buffer(command))).toList());
    }).map(all -> all.list());
  }

  private List<Long> terms(String... groups) {
    return Stream.of(groups).flatMap(group -> world.states(group).stream()).map(NodeState::term).toList();
  }

  @Test
  @Tag("full")
  void aGroupMayRunOnSomeServersAndBeAddedToOthersLater() {
    await(Future.join(world.deploying(0, "a", 2), world.deploying(1, "a", 2)));
    world.deploy("b");
    world.awaitLeader("a");
    assertPosted(0, "a", "x", 1);
    assertPosted(1, "a", "y", 2);
    assertEquals(404, world.post(2, "/groups/a/command", "z").statusCode());
    await(world.deploying(2, "a"));
    until("the third server is a voter", () -> world.states("a").stream()
      .allMatch(state -> state.configuration().voters().size() == SERVERS));
    assertPosted(2, "a", "z", 3);
  }

  @Test
  @Tag("full")
  void theFirstServerOfAGroupJoinsItAgainAfterTheLossOfItsFolder() throws IOException {
    await(Future.join(world.deploying(0, "a", 0), world.deploying(1, "a", 1), world.deploying(2, "a", 1)));
    BooleanSupplier whole = () -> world.states("a").stream()
      .allMatch(state -> state.configuration().voters().size() == SERVERS);
    until("all vote", whole);
    assertPosted(0, "a", "x", 1);
    world.undeploy(0, "a");
    Files.move(world.data(0, "a"), world.data(0, "a").getParent().getParent().resolveSibling("aside"));
    await(world.deploying(0, "a", 0));

    until("all vote again", whole);
    assertPosted(0, "a", "y", 2);
  }

  @Test
  @Tag("full")
  void allGroupsGoOnAfterAllConnectionsBreak() {
    world.deploy("a", "b", "c", "d");
    for (int round = 1; round <= 3; round++) {
      world.wires.forEach(CutWire::cut);
      for (String group : List.of("a", "b", "c", "d")) {
        world.awaitLeader(group);
        assertPosted(round % SERVERS, group, "x" + round, round);
      }
    }
  }

  @Test
  @Tag("full")
  void undeployingAServerStopsItsNodesAndTheOthersLead() {
    world.deploy("a", "b", "c");
    String deployment = world.servers.get(0).deploymentID();
    await(world.vertx.undeploy(deployment));
    for (String group : List.of("a", "b", "c")) {
      world.awaitLeader(group);
      assertPosted(1, group, "x", 1);
    }
    assertEquals(Map.of(), world.servers.get(0).nodes());
  }

  @Test
  @Tag("full")
  void aFailedDeploymentSaysWhy() {
    for (String name : List.of("", ".", "..", "a/b", "-a", "a b", "ä", "x".repeat(65))) {
      String why = assertThrows(IllegalArgumentException.class, () -> world.verticle(0, name)).getMessage();
      assertTrue(why.contains("'" + name + "'"), why);
    }
    world.deploy("A-1._" + "x".repeat(59));
    world.deploy("a");
    assertTrue(failure(world.deploying(0, "a")).getMessage().contains("'a' is already mounted"));
    assertPosted(0, "a", "x", 1);
    RaftGroups closed = RaftGroups.create(world.options(0));
    assertTrue(failure(world.vertx.deployVerticle(closed.verticle("b", world.options(0), (index, command) ->
      Future.succeededFuture(command)))).getMessage().contains("deploy the RaftGroups"));
  }

  private static Throwable failure(Future<?> future) {
    return assertThrows(Exception.class, () -> await(future));
  }

  @Test
  @Tag("full")
  void aGroupDoesNotStartOnTheFilesOfAnother() throws IOException {
    world.deploy("a", "b");
    assertPosted(0, "a", "x", 1);
    world.undeploy(2, "a");
    world.undeploy(2, "b");
    Files.move(world.data(2, "a"), folder.resolve("aside"));
    Files.move(world.data(2, "b"), world.data(2, "a"));
    String why = failure(world.deploying(2, "a")).getMessage();
    assertTrue(why.contains("the log belongs to cluster"), why);
    assertEquals(404, world.get(2, "/groups/a/status").statusCode());
  }
}
