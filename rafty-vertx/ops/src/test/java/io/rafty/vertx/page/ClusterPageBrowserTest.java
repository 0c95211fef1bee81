package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Role;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.health.CommandOutcomeChecksum;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The page in a real browser. System property {@code rafty.chromium} is the path of the browser.
 */
@Tag("full")
class ClusterPageBrowserTest {

  private static final int TAB = 9;
  private static final int ENTER = 13;

  private static final Vertx VERTX = Vertx.vertx();

  @TempDir
  private static Path folder;

  private static Optional<Browser> started = Optional.empty();

  private PageServers servers;
  private Browser browser;

  @AfterAll
  static void endBrowser() {
    started.ifPresent(Browser::close);
    await(VERTX.close());
  }

  /**
   * All tests share one browser, since it takes longest to start. Without a browser, each test is skipped with the
   * reason.
   */
  @BeforeEach
  void startBrowser() throws Exception {
    Path program = Browser.program();
    if (started.isEmpty()) {
      started = Optional.of(Browser.start(VERTX, program, folder));
    }
    servers = new PageServers(VERTX, folder);
    browser = started.get();
    browser.look(1280, 900, false);
  }

  @AfterEach
  void killAll() {
    if (servers != null) {
      servers.close();
    }
  }

  private void open(String id) {
    browser.open(servers.page(id));
    browser.until("document.querySelector('#headline').innerText === 'Works; would survive the loss of 1 server'"
      + " && document.querySelectorAll('[data-look=gone]').length === 0 && document.querySelector('.feed li')");
  }

  private String leader() {
    return browser.text("#summary").replaceAll("^Server (.*) leads.*", "$1");
  }

  private static String card(String id) {
    return "[data-server=" + Browser.quoted(id).replace('\'', '"') + "]";
  }

  @Test
  @Tag("trials")
  void thePageShowsTheNewLeaderAfterTheOldOneIsKilled() throws Exception {
    servers.start("1", "2", "3");
    open("1");
    viewersHaveNoButtons();
    String page = servers.otherThan(operatorsTransferLeadershipByKeyboard());
    open(page);
    write(30);
    browser.pictures("cluster");
    while (leader().equals(page)) {
      page = servers.otherThan(page);
      open(page);
    }
    String killed = leader();
    servers.kill(killed);
    browser.until("/^Server [^" + killed + "] leads/.test(document.querySelector('#summary').innerText)");
    browser.until("document.querySelector('" + card(killed) + " .badge').innerText === 'down'");
    browser.until("[...document.querySelectorAll('.feed .what')].some(line => line.innerText.startsWith("
      + Browser.quoted("Server " + leader() + " is elected leader") + "))");
    browser.until(
      "document.querySelector('#spoken').textContent.includes('Works, but cannot tolerate another failure')");
    assertEquals("unknown", browser.text(card(killed) + " [data-fact=perSecond] span"));
    assertEquals("leader", browser.text(card(leader()) + " .badge"));
    browser.pictures("killed");
    thePageOfADeadServerLinksToTheOthers(page);
    assertEquals(List.of(), browser.errors());
  }

  @Test
  @Tag("trials")
  void fiveServersFitInOneRowAndARepairAppearsAsARepair() throws Exception {
    List<String> ids = List.of("1", "2", "3", "4", "5");
    for (String id : ids) {
      servers.reserve(id);
    }
    for (String id : ids) {
      servers.launchOnDisk(id);
    }
    browser.open(servers.page("1"));
    browser.until("document.title === 'Works; would survive the loss of 2 servers'");
    write(30);
    String repaired = servers.otherThan("1", leader());
    assertEquals(200, browser.evaluate("fetch('../repair', {method: 'POST', body: JSON.stringify({id: '" + repaired
      + "'}), headers: {'Content-Type': 'application/json'}}).then(response => response.status)"));
    for (String step : List.of("is being repaired", "rejoins after a repair", "gets its vote")) {
      browser.until("document.querySelector('#feed').innerText.includes('Server " + repaired + " " + step + "')");
    }
    String feed = browser.text("#feed");
    assertFalse(feed.contains("lost contact with server " + repaired) || feed.contains("is removed"), feed);
    browser.look(1400, 900, false);
    assertEquals(1, browser.evaluate("new Set([...document.querySelectorAll('#servers .server')]"
      + ".map(card => card.offsetTop)).size"));
    browser.pictures("five");
    assertEquals(List.of(), browser.errors());
  }

  private void write(int count) {
    browser.evaluate("(async () => { for (let i = 0; i < " + count + "; i++) await fetch('../kv/key' + i,"
      + " {method: 'PUT', body: 'value '.repeat(i)}); })()");
    browser.until("document.querySelector('#tail').innerText.includes('command')"
      + " && document.querySelectorAll('.behind').length === 0");
  }

  private void viewersHaveNoButtons() {
    assertEquals(0, browser.evaluate("[...document.querySelectorAll('button')].filter(each => each.checkVisibility())"
      + ".length"));
    for (String path : List.of("leader", "members", "snapshot")) {
      assertEquals(403, browser.evaluate("fetch('" + path + "', {method: 'POST', body: '{}', headers: {'Content-Type':"
        + " 'application/json', 'X-Rafty': 'cluster-page'}}).then(answer => answer.status)"));
    }
  }

  private String operatorsTransferLeadershipByKeyboard() {
    browser.evaluate("document.cookie = 'operator=yes; path=/'");
    open("1");
    String to = servers.otherThan(leader());
    browser.until("document.querySelectorAll('.actions button').length > 0");
    String wanted = "Make leader: server " + to;
    Object focused = "";
    for (int presses = 0; presses < 30 && !wanted.equals(focused); presses++) {
      browser.press("Tab", TAB);
      focused = browser.evaluate("document.activeElement.getAttribute('aria-label')");
    }
    assertEquals(wanted, focused);
    assertEquals("solid", browser.evaluate("getComputedStyle(document.activeElement).outlineStyle"));
    browser.press("Enter", ENTER);
    browser.until("document.querySelector('#summary').innerText.startsWith('Server " + to + " leads')");
    browser.until("document.querySelector('" + card(to) + " .said').innerText === 'Server " + to
      + " is now the leader.'");
    return to;
  }

  private void thePageOfADeadServerLinksToTheOthers(String page) throws Exception {
    servers.kill(page);
    browser.until("document.title === 'Unknown: no connection to server " + page + "'");
    assertEquals("Leader unknown", browser.text("#summary"));
    assertEquals("unknown", browser.text(card(servers.otherThan()) + " .badge"));
    String other = servers.otherThan();
    browser.evaluate("[...document.querySelectorAll('#lost a')].find(link => link.innerText === 'Open on " + other
      + "').click()");
    browser.until("location.href === '" + servers.page(other) + "' && document.querySelector('#headline').innerText"
      + ".startsWith('Stopped: 1 of 3 voters answers; start ')");
  }

  private void serve(FakeNode fake) {
    serve(fake.node());
  }

  private void serve(RaftNode node) {
    show(node);
    browser.until("document.querySelector('.feed li')");
  }

  /** Opens the page of a node that need not have any events. */
  private void show(RaftNode node) {
    Router router = Router.router(VERTX);
    ClusterPage.create(VERTX, node).operators(context -> true).mount(router, "/raft/cluster");
    int port = await(VERTX.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"))
      .actualPort();
    browser.open("http://127.0.0.1:" + port + "/raft/cluster");
    browser.until("document.querySelectorAll('.server').length > 0");
    assertEquals("/raft/cluster/", browser.evaluate("location.pathname"));
  }

  private static JsonArray list(Object... elements) {
    return new JsonArray(List.of(elements));
  }

  @Test
  void joiningServersAndSnapshotsHaveProgressBars() throws Exception {
    serve(new FakeNode(FakeNode.voter("1"), FakeNode.voter("2"), new Member("4", "127.0.0.1:4", MemberRole.LEARNER),
      FakeNode.voter("5"))
      .reports("1", 1000, new JsonObject()
        .put("followers", list(new JsonObject().put("id", "4").put("matchIndex", 250).put("alive", true)))
        .put("transfers", list(new JsonObject().put("peer", "2").put("index", 900).put("bytes", 3 << 20)
          .put("ofBytes", 8 << 20)))
        .put("events", list(new JsonObject().put("event", "FollowerBehind").put("node", "1").put("member", "2")
          .put("entries", 960).put("number", 1).put("ago", 5))))
      .reports("2", 40, new JsonObject().put("diskStalled", true)).reports("4", 240,
        new JsonObject().put("caughtUp", false)));
    assertEquals("Joining: 250 of 1,000 entries", browser.text(card("4") + " .progress span"));
    String bar = "document.querySelector('" + card("4") + " [role=progressbar]')";
    assertEquals("25", browser.evaluate(bar + ".getAttribute('aria-valuenow')"));
    assertEquals("25%", browser.evaluate(bar + ".firstChild.style.width"));
    String behind = browser.text(card("2"));
    assertTrue(behind.contains("Snapshot from the leader: 3.0 MiB of 8.0 MiB"), behind);
    assertTrue(behind.contains("has a stalled disk") && behind.contains("40 · 960 behind"), behind);
    assertTrue(browser.text(card("5")).contains("server '5' is silent"), browser.text(card("5")));
    browser.pictures("progress");
    assertEquals(List.of(), browser.errors());
  }

  private static JsonObject handler(String machine, String name, long calls, long failures, long nanos) {
    return JsonObject.of("machine", machine, "kind", "command", "name", name, "calls", calls, "failures", failures,
      "nanos", nanos, "maxNanos", 2 * nanos / calls);
  }

  private Object handlerRows(String columns) {
    return browser.evaluate("[...document.querySelectorAll('#handlers tr')].map(row => " + columns
      + ".map(column => row.children[column].textContent).join('|')).join('\\n')");
  }

  @Test
  void theHandlersOfAllServersAreOrderedByTheirShareOfTheEventLoop() throws Exception {
    // server 3 reports no handlers
    serve(new FakeNode(FakeNode.voter("1"), FakeNode.voter("2"), FakeNode.voter("3"))
      .reports("1", 9, JsonObject.of("events", list(lost("1", "2", 1, 5)), "handlers", JsonObject.of("millis", 100_000,
        "busiest", list(handler("", "Pay", 200_000, 3, 5_000_000_000L), handler("shop", "<b>Rare", 1, 0, 1500)))))
      .reports("2", 9, JsonObject.of("handlers", JsonObject.of("millis", 10_000,
        "busiest", list(handler("", "Revenue", 50, 0, 2_000_000_000L)))))
      .reports("3", 9, new JsonObject()));

    assertEquals("""
      Revenue|command|2|20.0%|50|0|40.0 ms|80.0 ms
      Pay|command|1|5.0%|200,000|3|25.0 µs|50.0 µs
      shop/<b>Rare|command|1|< 0.1%|1|0|1.5 µs|3.0 µs""", handlerRows("[0, 1, 2, 3, 4, 5, 6, 7]"));
    assertEquals("3", browser.text("#handlers .failing"));
    browser.pictures("handlers", "light", "phone");
    assertEquals(List.of(), browser.errors());
  }

  @Test
  void aServerThatIsStartingShowsItsProgressOnceAndIsNotCalledDown() throws Exception {
    NodeState notStarted = new NodeState("3", Role.FOLLOWER, 0, Optional.empty(), Optional.empty(), 0, 0, 0, 0,
      new Configuration("", List.of()), false, "not started");
    FakeNode node = new FakeNode(FakeNode.voter("1"), FakeNode.voter("2"), FakeNode.voter("3"))
      .reports("1", 9, JsonObject.of("events", list(lost("1", "3", 1, 5)),
        "followers", list(JsonObject.of("id", "2", "matchIndex", 9, "alive", true))))
      .reports("2", 9, new JsonObject())
      .reports("3", 0, JsonObject.of("state", notStarted.toJson(), "conditions",
        list(JsonObject.of("kind", "starting", "detail", "loading its snapshot: 45 % of 150 MiB read"))));
    serve(node);

    assertEquals("starting", browser.text(card("3") + " .badge"));
    assertEquals("Server 3 is starting|Wait for 3, which is loading its snapshot: 45 % of 150 MiB read.|",
      browser.evaluate("[...document.querySelector('" + card("3") + " .note').children]"
        + ".map(line => line.textContent).join('|')"));
    browser.pictures("starting", "light", "phone");
    node.reports("3", 9, new JsonObject());
    browser.until("document.querySelector('" + card("3") + " .badge').textContent !== 'starting'");
    assertEquals(List.of(), browser.errors());
  }

  @Test
  void thePageOfAServerThatIsStartingSaysToWaitAndLinksToItsPeers() throws Exception {
    Promise<Long> opened = Promise.promise();
    List<Integer> ports = FreePorts.take(2);
    List<String> peers = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    Promise<Void> listening = Promise.promise();
    Future<String> deployment = VERTX.deployVerticle(RaftVerticle.create(new RaftOptions().setNodeId("1")
      .setHost("127.0.0.1").setPort(ports.get(0)).setPeers(peers).setMaxElectionTimeout(Waiting.HANGS / 100)
      .setRequestTimeout(Waiting.HANGS), new StateMachine() {
        @Override
        public Future<Long> lastApplied() {
          listening.tryComplete();
          return opened.future();
        }

        @Override
        public Future<Buffer> apply(long index, Buffer command) {
          return Future.succeededFuture(command);
        }
      }).log(InMemoryLog.create()).routes((router, node) -> ClusterPage.create(VERTX, node).mount(router, "/cluster")));
    try {
      await(listening.future());
      browser.open("http://" + peers.get(0) + "/cluster/");
      browser.until("document.querySelector('" + card("1") + " .badge').innerText === 'starting'");
      assertTrue(browser.text("#headline").contains("1 is starting"), browser.text("#headline"));
      assertEquals("http://" + peers.get(1) + "/cluster/",
        browser.evaluate("[...document.querySelectorAll('#lost a')].map(link => link.href).join()"));
      assertEquals(List.of(), browser.errors());
    } finally {
      opened.complete(0L);
      await(deployment.compose(VERTX::undeploy));
    }
  }

  private static JsonObject hearing(String... ids) {
    return JsonObject.of("followers",
      new JsonArray(Stream.of(ids).map(id -> JsonObject.of("id", id, "alive", true)).toList()));
  }

  private static FakeNode healthyThree() {
    return new FakeNode(FakeNode.voter("1"), FakeNode.voter("2"), FakeNode.voter("3"))
      .reports("1", 9, hearing("2", "3")).reports("2", 9, new JsonObject()).reports("3", 9, new JsonObject());
  }

  private static JsonObject condition(String kind, String detail) {
    return JsonObject.of("conditions", list(JsonObject.of("kind", kind, "detail", detail)));
  }

  private Object buttons(String id) {
    return browser.evaluate("[...document.querySelectorAll('" + card(id) + " button')]"
      + ".filter(each => each.checkVisibility()).map(each => each.innerText).join()");
  }

  @Test
  void noActionIsOfferedThatCannotHelp() {
    show(healthyThree().reports("1", 9, withResult("yes").mergeIn(hearing("2", "3")))
      .reports("2", 9, withResult("yes")).reports("3", 9, withResult("no")).node());
    assertEquals(List.of("Take snapshot,Remove", "Make leader,Remove", "Repair,Remove"),
      Stream.of("1", "2", "3").map(this::buttons).toList());

    show(healthyThree().reports("2", 9, JsonObject.of("failedAt", 7))
      .reports("3", 9, JsonObject.of("failedAt", 7, "cure", "REPLACE")).node());
    assertEquals(List.of("Remove", "Repair,Remove"), Stream.of("2", "3").map(this::buttons).toList());
  }

  @Test
  void aNewLeaderAndAnEmptyServerAreNoAlarm() {
    show(healthyThree().reports("1", 9, hearing().put("newLeader", true)).node());
    assertEquals("Server 1 is taking over as the leader", browser.text("#headline"));
    assertEquals(0, browser.evaluate("document.querySelectorAll('[data-tone=bad], [data-tone=warn]').length"));

    show(healthyThree().isEmpty("3").node());
    assertEquals("joining", browser.text(card("3") + " .badge"));
    assertEquals("Server 3 is joining, and has no data yetWait for 3 to join. If it does not, check its peers.",
      browser.evaluate("document.querySelector('" + card("3") + " .note').textContent"));
  }

  @Test
  void theHeadlineSaysThatAFullQuotaRefusesWrites() {
    show(healthyThree().reports("2", 9, condition("quota-full", "the state has reached its quota")).node());
    assertEquals("Writes that add data are refused, because the quota is full. The cluster would survive the loss of"
      + " 1 server", browser.text("#headline"));
  }

  @Test
  void aServerWithoutAnAddressHasReadableTextAndAPageWithoutAnAddressNoLink() {
    show(new FakeNode(new Member("1", "", MemberRole.VOTER), FakeNode.voter("2"), FakeNode.voter("3"))
      .reports("1", 9, JsonObject.of("snapshotTrouble", "x", "state", new NodeState("1", Role.FOLLOWER, 7,
        Optional.empty(), Optional.empty(), 9, 9, 9, 9, Configuration.NONE, true, "localhost:2: not connected")
        .toJson())).node());
    assertTrue(browser.text(card("1")).contains("localhost:2: not connected"), browser.text(card("1")));
    assertTrue(browser.text("#headline").startsWith("Unknown"), browser.text("#headline"));
    assertEquals(0, browser.evaluate("document.querySelectorAll('#lost a').length"));
  }

  @Test
  void aLongIdDoesNotWidenThePage() throws Exception {
    String id = "warehouse".repeat(20);
    serve(new FakeNode(FakeNode.voter(id), FakeNode.voter("2")).reports(id, 9, JsonObject.of("events",
      list(lost(id, "2", 1, 5)), "handlers", JsonObject.of("millis", 9, "busiest", list(handler("", id, 1, 0, 9))))));
    browser.pictures("long", "phone");
  }

  record Counter(Cell<Integer> value) {
  }

  record Count() implements Command<Void> {
  }

  @Test
  void theTableOfHandlersAppearsWithTheFirstCallOfARealService() {
    Service<Counter, Void> service =
      Service.create("counter", Counter.class).command(Count.class, (counter, count, step) -> null);
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("1").setPort(0), service.newMachine())
      .log(InMemoryLog.create()).snapshots(InMemorySnapshots.create());
    String deployment = await(VERTX.deployVerticle(server));
    try {
      serve(server.node());
      assertEquals(false, browser.evaluate("document.querySelector('#busiest').checkVisibility()"));
      await(service.on(server.node()).request(new Count()));
      await(service.on(server.node()).request(new Count()));
      browser.until("document.querySelector('#handlers tr')?.children[4].innerText === '2'");
      assertEquals(true, browser.evaluate("document.querySelector('#busiest').checkVisibility()"));
      assertEquals("Count|command|1|2|0", handlerRows("[0, 1, 2, 4, 5]"));
      assertEquals(List.of(), browser.errors());
    } finally {
      await(VERTX.undeploy(deployment));
    }
  }

  private static JsonObject lost(String node, String member, int number, long ago) {
    return new JsonObject().put("event", "FollowerLost").put("node", node).put("member", member).put("number", number)
      .put("ago", ago);
  }

  private static JsonObject withResult(String result) {
    CommandOutcomeChecksum checksum = new CommandOutcomeChecksum();
    checksum.result(9, Buffer.buffer(result).getBytes());
    return new JsonObject().put("fingerprint", checksum.fingerprint(9, Map.of()).toJson())
      .put("machineVersions", new JsonObject().put("", 4));
  }

  @Test
  void replicasThatDifferMakeTheHeadlineRed() {
    serve(new FakeNode(FakeNode.voter("1"), FakeNode.voter("2"), FakeNode.voter("3"))
      .reports("1", 9, withResult("yes").put("followers", list(new JsonObject().put("id", "2").put("alive", true),
        new JsonObject().put("id", "3").put("alive", true))))
      .reports("2", 9, withResult("yes")).reports("3", 9, withResult("no").put("events",
        list(new RaftEvent.Diverged("3", "3", 9).toJson().put("number", 1).put("ago", 5)))));
    assertTrue(browser.text("#feed").contains("The state of server 3 differs"), browser.text("#feed"));
    assertEquals("Replicas differ: 3, at the latest since entry 9", browser.text("#headline"));
    assertEquals("bad", browser.evaluate("document.getElementById('verdict').dataset.tone"));
    assertTrue(browser.text(card("3")).contains("machine 4"), browser.text(card("3")));
    assertEquals(List.of(), browser.errors());
  }

  @Test
  void theEventsOfAllServersAreInOneOrder() {
    serve(new FakeNode(FakeNode.voter("1"), FakeNode.voter("2"))
      .reports("1", 9, new JsonObject().put("events",
        list(lost("1", "w", 1, 900_000), lost("1", "y", 2, 5), lost("1", "z", 3, 5))))
      .reports("2", 9, new JsonObject().put("events", list(lost("2", "x", 7, 400_000)))));
    assertEquals("zyxw",
      browser.evaluate("[...document.querySelectorAll('.what')].map(line => line.innerText.at(-1)).join('')"));
  }

  @Test
  void onlyTheLossOfContactThatARepairCausesIsHidden() {
    JsonObject reset = new RaftEvent.ConfigurationChanged("2", Configuration.NONE).toJson().put("number", 1)
      .put("ago", 2000);
    serve(new FakeNode(FakeNode.voter("1"), FakeNode.voter("2"))
      .reports("1", 9, new JsonObject().put("events", list(lost("1", "2", 1, 60_000), lost("1", "2", 2, 1000))))
      .reports("2", 9, new JsonObject().put("events", list(reset))));
    assertEquals("Server 2 is being repaired|Server 1 has lost contact with server 2",
      browser.evaluate("[...document.querySelectorAll('.what')].map(line => line.innerText).join('|')"));
  }

  /** The event of server 1 for a configuration in which server 2 has this incarnation. */
  private static JsonObject withIncarnation(int incarnation) {
    Member second = new Member("2", "127.0.0.1:2", MemberRole.VOTER, 1, incarnation, 0, "", false);
    return new RaftEvent.ConfigurationChanged("1", new Configuration("c", List.of(FakeNode.voter("1"), second)))
      .toJson().put("number", incarnation).put("ago", 5);
  }

  @Test
  void aLateReportOfARepairCorrectsTheEventThatIsAlreadyShown() {
    FakeNode fake = new FakeNode(FakeNode.voter("1"), FakeNode.voter("2"))
      .reports("1", 9, new JsonObject().put("events", list(withIncarnation(1), withIncarnation(2))));
    serve(fake);
    assertTrue(browser.text("#feed").contains("Server 2 rejoins with an empty data folder"), browser.text("#feed"));
    fake.reports("2", 9, new JsonObject().put("events",
      list(new RaftEvent.ConfigurationChanged("2", Configuration.NONE).toJson().put("number", 1).put("ago", 2000))));
    browser.until("document.querySelector('#feed').innerText.includes('Server 2 is being repaired')");
    assertTrue(browser.text("#feed").contains("Server 2 rejoins after a repair"), browser.text("#feed"));
  }

  @Test
  void textFromServersIsNeverMarkup() throws Exception {
    String image = "<img src=x onerror=\"document.title='caught'\"><b>6</b>";
    String script = "<script>document.title='caught'</script>";
    serve(new FakeNode(FakeNode.voter("1"), FakeNode.voter(image)).reports(image, 40, new JsonObject()
      .put("snapshotTrouble", script).put("events", list(new JsonObject().put("event", "FollowerLost")
        .put("node", image).put("member", script).put("number", 1).put("ago", 5)))));
    browser.until("document.querySelectorAll('.server').length === 2");
    assertTrue(browser.text("#servers").contains(image), browser.text("#servers"));
    assertTrue(browser.text("#servers").contains(script), browser.text("#servers"));
    assertTrue(browser.text("#feed").contains(image + " has lost contact with server " + script),
      browser.text("#feed"));
    assertEquals(browser.text("#headline"), browser.evaluate("document.title"));
    assertEquals(0, browser.evaluate("document.querySelectorAll('main img, main b, main script').length"));
    assertEquals(List.of(), browser.errors());
  }
}
