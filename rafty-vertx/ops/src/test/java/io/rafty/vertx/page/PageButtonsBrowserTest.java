package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator works with three servers that have client ports. The steps share one cluster and one browser. */
@Tag("full")
class PageButtonsBrowserTest {

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final String HOST = "127.0.0.1";
  private static final String FORM = "#add";
  private static final int PHONE = 360;
  private static final int CONNECTIONS_OF_A_BROWSER = 6;
  /** Results then stay until the test lets them expire. */
  private static final String HOLD_TIMERS = "window.held = []; const real = setTimeout;"
    + " window.setTimeout = (task, millis) => millis >= DONE_MILLIS ? held.push(task) : real(task, millis); 0";

  private final Vertx vertx = Vertx.vertx();
  private final Map<String, RaftVerticle> servers = new TreeMap<>();
  private List<Integer> ports = List.of();
  private Browser browser;

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    if (browser != null) {
      browser.close();
    }
    await(vertx.close());
  }

  @Test
  void anOperatorUsesTheButtonsAndTheLinks() throws Exception {
    browser = Browser.start(vertx, Browser.program(), Files.createDirectory(folder.resolve("browser")));
    ports = FreePorts.take(2 * IDS.size());
    IDS.forEach(this::start);
    browser.look(PHONE, 640, false);
    open("a");
    aKnownIdAtAnotherAddressIsRefusedBesideTheForm();
    browser.look(1280, 900, false);
    otherTabsBlockNoActionAndASecondSnapshotIsNotNeeded();
    theFocusStaysAndTheResultEndsWithTheLeader();
    aRefusedRemovalAdvisesOnlyWhatThePageCanDo();
    theLinksLeadToTheClientPortsOfTheServersThatRun();
    aDeadServerIsRemovedWithoutTheAdviceToStopIt();
    assertEquals(List.of(), browser.errors());
  }

  private String address(String id) {
    return HOST + ":" + ports.get(IDS.indexOf(id));
  }

  private int clientPort(String id) {
    return ports.get(IDS.size() + IDS.indexOf(id));
  }

  private String page(String id) {
    return "http://" + HOST + ":" + clientPort(id) + "/cluster/";
  }

  private void start(String id) {
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId(id).setHost(HOST)
        .setPort(ports.get(IDS.indexOf(id))).setPeers(IDS.stream().map(this::address).toList())
        .setDataFolder(folder.resolve(id).toString()).setRequestTimeout(Waiting.HANGS)
        .setMinElectionTimeout(1_500).setMaxElectionTimeout(3_000)
        .setSecurity(new SecurityOptions().setClientPort(clientPort(id))), KeyValueStateMachine.create())
      .routes((router, node) -> ClusterPage.create(vertx, node).operators(any -> true).mount(router, "/cluster"));
    await(vertx.deployVerticle(server));
    servers.put(id, server);
  }

  private void stop(String id) {
    await(vertx.undeploy(servers.remove(id).deploymentID()));
  }

  private void open(String id) {
    browser.open(page(id));
    browser.evaluate(HOLD_TIMERS);
    browser.until("view.settled");
  }

  private static String card(String id) {
    return "[data-server=" + id + "]";
  }

  private static String button(String text, String id) {
    return "button[aria-label=\"" + text + ": server " + id + "\"]";
  }

  private static String said(String place) {
    return "document.querySelector('" + place + " .said').textContent";
  }

  /** Repeats an action until it has that result, because a busy machine may cause an election at any time. */
  private void repeat(Runnable action, String place, String result) {
    String shown;
    do {
      action.run();
      browser.until("![...results.values()].some(each => each.pending)");
      shown = String.valueOf(browser.evaluate("[...results.values()].map(each => each.text).join()"));
    } while (!shown.contains(result) && shown.matches("(Not done|The outcome is unknown|Server . has a new).*"));
    assertTrue(shown.contains(result), shown);
    browser.until(said(place) + ".includes(" + Browser.quoted(result) + ")");
  }

  private void assertResultIsInView(String place) {
    assertEquals(true, browser.evaluate("(() => { const box = document.querySelector('" + place + " .said')"
      + ".getBoundingClientRect(); return box.height > 0 && box.top >= 0 && box.bottom <= innerHeight + 1; })()"));
  }

  private void aKnownIdAtAnotherAddressIsRefusedBesideTheForm() throws IOException {
    browser.write("#add-id", "c");
    browser.write("#add-address", HOST + ":1");
    repeat(() -> browser.click("#add button"), FORM, "Not done: 'c' is already a member, at " + address("c"));
    assertEquals("c", browser.evaluate("document.querySelector('#add-id').value"));
    // the cards above may have changed their height since
    browser.evaluate("document.querySelector('#add button').scrollIntoView({block: 'center'})");
    assertResultIsInView(FORM);
    browser.pictures("refused", "light", "phone");
    assertEquals(409, browser.evaluate("fetch('../members', {method: 'POST', headers: {'Content-Type':"
      + " 'application/json'}, body: JSON.stringify({add: [{id: 'c', address: 'localhost:1'}]})})"
      + ".then(it => it.status)"));
    browser.evaluate("held.splice(0).forEach(expire => expire())");
    assertEquals("", browser.evaluate(said(FORM)));
  }

  private void otherTabsBlockNoActionAndASecondSnapshotIsNotNeeded() {
    List<String> tabs = Stream.generate(() -> browser.openTab(page("a"), "Works")).limit(CONNECTIONS_OF_A_BROWSER)
      .toList();
    Runnable press = () -> browser.click(button("Take snapshot", "a"));
    repeat(press, card("a"), "Server a has a new snapshot up to entry");
    tabs.forEach(browser::closeTab);
    repeat(press, card("a"), "Nothing was needed: server a already has a snapshot up to entry");
  }

  private void theFocusStaysAndTheResultEndsWithTheLeader() throws IOException {
    until("a leads", () -> await(servers.get("a").node().transferLeadership("a").map(true).otherwise(false)));
    browser.until("view.leader === 'a'");
    repeat(() -> browser.click(button("Make leader", "c")), card("c"), "Server c is now the leader.");
    assertEquals("c", browser.evaluate("document.activeElement.closest('.server')?.dataset.server"));
    browser.pictures("led", "light", "phone");
    stop("c");
    browser.until("document.querySelector('" + card("c") + " .badge').textContent === 'down'");
    assertEquals("", browser.evaluate(said(card("c"))));
  }

  private void remove(String id) {
    browser.click(button("Remove", id));
    browser.click("#confirm-yes");
  }

  private void aRefusedRemovalAdvisesOnlyWhatThePageCanDo() {
    browser.until("view.servers.find(each => each.leads).findings.some(each => each.kind === 'follower-lost')");
    repeat(() -> remove("b"), card("b"), "start the unreachable voters, or remove them first.");
    assertFalse(browser.text(card("b")).contains("force"), browser.text(card("b")));
  }

  private void theLinksLeadToTheClientPortsOfTheServersThatRun() throws IOException {
    browser.until("view.about === 'c' && view.action === 'start'");
    stop("a");
    browser.until("document.title === 'Unknown: no connection to server a'");
    assertEquals("The cluster may still work: ask another server. This page keeps trying.", browser.text("#next"));
    assertEquals("Open on b", browser.text("#lost"));
    browser.pictures("links", "light", "phone");
    browser.click("#lost a");
    browser.until("location.href === '" + page("b") + "' && document.querySelector('#headline').innerText"
      + " === 'Stopped: 1 of 3 voters answers; start a or c. Writes are refused'");
  }

  private void aDeadServerIsRemovedWithoutTheAdviceToStopIt() throws IOException {
    browser.evaluate(HOLD_TIMERS);
    start("a");
    repeat(() -> remove("c"), card("c"), "Server c is removed.");
    assertEquals("Server c is removed.", browser.evaluate(said(card("c"))));
    browser.until("document.querySelector('" + card("c") + " .badge').textContent === 'removed'");
    assertEquals("c", browser.evaluate("document.activeElement.closest('.server')?.dataset.server"));
    browser.until("document.querySelector('#feed').innerText.includes('Server c is removed')");
    assertEquals(2, browser.text("#feed").split("The members are", -1).length, browser.text("#feed"));
    browser.pictures("gone", "light", "phone");
  }
}
