package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator uses the buttons of the page, in a real browser and on a cluster of real servers. */
class ClusterPageOperatorTrial {

  private static final int ESCAPE = 27;
  private static final String SAID =
    "[...document.querySelectorAll('.said')].map(each => each.textContent).join('')";
  private static final String OPEN = "document.querySelector('#confirm').open";

  @TempDir
  private Path folder;
  private final Vertx vertx = Vertx.vertx();
  private Browser browser;
  private PageServers servers;

  @BeforeEach
  void start() throws Exception {
    browser = Browser.start(vertx, Browser.program(), folder);
    browser.look(1280, 900, false);
    servers = new PageServers(vertx, folder);
    servers.start("1", "2", "3");
  }

  @AfterEach
  void stop() {
    if (servers != null) {
      servers.close();
    }
    if (browser != null) {
      browser.close();
    }
    await(vertx.close());
  }

  private static String card(String id) {
    return "[data-server=\"" + id + "\"]";
  }

  private static String button(String text, String id) {
    return "button[aria-label=\"" + text + ": server " + id + "\"]";
  }

  /** A JavaScript expression for a progress bar of a card. */
  private static String bar(String id, String label) {
    return "document.querySelector('" + card(id) + " [role=progressbar][aria-label=\"" + label + "\"]')";
  }

  private String openAtTheLeader() {
    browser.open(servers.page("1"));
    browser.until("/^Server .* leads/.test(document.querySelector('#summary').innerText)");
    String leader = browser.text("#summary").split(" ")[1];
    browser.evaluate("document.cookie = 'operator=yes; path=/'");
    browser.open(servers.page(leader));
    browser.until("document.querySelectorAll('.actions button').length > 0");
    return leader;
  }

  @Test
  void aServerIsAddedCatchesUpFromASnapshotAndIsRemovedAgain() throws Exception {
    String leader = openAtTheLeader();
    takeSnapshots(leader);
    String address = servers.reserve("4");
    browser.write("#add-id", "4");
    browser.write("#add-address", address);
    browser.click("#add-form button");
    browser.until(SAID + ".startsWith('Sending')");
    servers.launch("4");
    progressIsShown();
    browser.until(SAID + " === 'Server 4 is a member.'");
    browser.until("document.querySelector('" + card("4") + " .badge').innerText === 'follower'");
    browser.until("!document.querySelector('" + card("4") + " [role=progressbar]')");
    assertEquals("", browser.evaluate("document.querySelector('#add-id').value"), "the form is empty again");
    assertEquals(address, browser.text(card("4") + " .mono"));
    removalsMustBeConfirmed();
    browser.click(button("Remove", "4"));
    browser.click("#confirm-yes");
    browser.until(SAID + " === 'Server 4 is removed. Stop it now.'");
    browser.until("document.querySelector('" + card("4") + " .badge').innerText === 'removed'");
    browser.until("document.querySelector('#summary').innerText.includes('3 of 3 servers')");
    assertEquals(List.of(), browser.errors());
  }

  /** Two, since the log keeps all entries after the last but one: only then does a new server need a snapshot. */
  private void takeSnapshots(String leader) {
    for (int count = 1; count <= 2; count++) {
      browser.evaluate("(async () => { for (let i = 0; i < 30; i++) await fetch('../kv/key" + count + "-' + i,"
        + " {method: 'PUT', body: 'value '.repeat(10000)}); })()");
      browser.until("document.querySelectorAll('.behind').length === 0");
      browser.click(button("Take snapshot", leader));
      browser.until("[...document.querySelectorAll('.feed .what')].filter(line => line.innerText.startsWith('Server "
        + leader + " has a snapshot up to entry')).length === " + count);
      browser.until(SAID + ".startsWith('Server " + leader + " has a new snapshot')");
    }
  }

  /** Reads the card at the moment when the progress bar is there: it may be gone at the next look. */
  private void progressIsShown() throws Exception {
    String bar = bar("4", "Snapshot from the leader");
    String now = "Number(" + bar + ".getAttribute('aria-valuenow'))";
    String seen = (String) browser.evaluate("new Promise(seen => { const look = () => { const card ="
      + " document.querySelector('" + card("4") + "'); if (card && card.dataset.look === 'joining' && " + bar + " && "
      + now + " > 0 && " + now + " < 100) seen(" + now + " + ' % ' + card.innerText); else setTimeout(look, 20); };"
      + " look(); })");
    assertTrue(seen.matches("(?s).*Snapshot from the leader: [0-9.]+ [KM]iB of [0-9.]+ MiB\\s.*"), seen);
    assertTrue(seen.matches("(?s).*Joining: 0 of [0-9,]+ entries\\s.*"), seen);
    browser.pictures("joining");
    browser.until("!" + bar + " || " + now + " > " + seen.split(" ", 2)[0]);
  }

  private void removalsMustBeConfirmed() throws Exception {
    browser.click(button("Remove", "4"));
    browser.until(OPEN);
    assertTrue(browser.text("#confirm-text").startsWith("Remove server 4 from the cluster?"));
    assertEquals("confirm-no", browser.evaluate("document.activeElement.id"));
    browser.pictures("remove");
    browser.press("Escape", ESCAPE);
    browser.until("!" + OPEN);
    browser.click(button("Remove", "4"));
    browser.click("#confirm-no");
    browser.until("!" + OPEN);
    assertEquals(false, browser.evaluate(SAID + ".includes('Sending')"));
    assertEquals(4, browser.evaluate("document.querySelectorAll('.server').length"));
  }
}
