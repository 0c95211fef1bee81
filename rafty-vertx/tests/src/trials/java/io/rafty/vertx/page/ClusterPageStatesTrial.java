package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real servers with real files go through every state, and the page must name each. System property {@code
 * rafty.pictures} names a folder for pictures. Needs Linux, where a process can mount a small disk of its own.
 */
class ClusterPageStatesTrial {

  private static final String WELL = "Works; would survive the loss of 1 server";
  private static final String AT_RISK = "Works, but cannot tolerate another failure";

  @TempDir
  private Path folder;
  private final Vertx vertx = Vertx.vertx();
  private final HttpClient client = vertx.createHttpClient();
  private Browser browser;
  private PageServers servers;

  @AfterEach
  void stop() {
    Optional.ofNullable(servers).ifPresent(PageServers::close);
    Optional.ofNullable(browser).ifPresent(Browser::close);
    await(vertx.close());
  }

  @Test
  void thePageNamesEveryStateAndTheNextStep() throws Exception {
    assumeTrue(shell("unshare -rm mount -t tmpfs small " + folder) == 0, "unshare cannot mount a small disk here");
    browser = Browser.start(vertx, Browser.program(), folder);
    servers = new PageServers(vertx, folder);
    theClusterIsWell();
    theLeaderDies();
    aServerJoinsAndIsRemoved();
    theOthersFallSilent();
    aDiskFills();
    servers.kill("b");
    servers.kill("c");
    says("Stopped: 1 of 3 voters answers; start b or c. Writes are refused", "a", "no leader");
    shows("majority-lost", "Stopped: 1 of 3 voters answers; start b or c. Writes are refused", "c", "disk full");
    servers.kill("a");
    shows("disconnected", "Unknown: no connection to server a", "a", "unknown");
    servers.launchOnDisk("a");
    servers.launchOnDisk("b");
    says(AT_RISK, "c", "down");
    assertEquals(List.of(), browser.errors());
  }

  private void theClusterIsWell() throws IOException {
    List<String> addresses = List.of(servers.reserve("a"), servers.reserve("b"), servers.reserve("c"));
    servers.launchOnDisk("a");
    browser.open(servers.page("a"));
    shows("alone", "Unknown: a has not joined a cluster yet", "a", "joining");
    servers.launchOnDisk("b");
    servers.launchOnDisk("c", "unshare", "-rm", "sh", "-c", "mount -t tmpfs -o size=200m small $0 && exec \"$@\"",
      Files.createDirectory(folder.resolve("c")).toString());
    browser.until("document.title === '" + WELL + "'");
    addresses.forEach(address -> keepWriting(address, 0));
    call("POST", "leader", "{to: 'b'}");
    // two snapshots, since the log keeps all entries after the last but one
    for (String round : List.of("first", "second")) {
      writeMegabytes(round);
      addresses.forEach(address -> await(client.request(new RequestOptions()
        .setAbsoluteURI("http://" + address + "/backup")).compose(request -> request.send()
        .compose(response -> response.end()))));
    }
    browser.until("view.servers.every(each => each.report.traffic.perSecond.length > 15)");
    shows("well", WELL, "b", "leader");
    for (String fact : List.of("perSecond", "latencyMicros", "logBytes", "snapshotBytes", "freeBytes")) {
      browser.until("parseFloat(document.querySelector('[data-server=c] [data-fact=" + fact + "]').innerText) > 0");
    }
  }

  private void aServerJoinsAndIsRemoved() throws IOException {
    servers.reserve("d");
    servers.launchOnDisk("d");
    browser.until("document.querySelector('[role=progressbar]').getAttribute('aria-valuenow') > 20");
    shows("joining", WELL, "d", "joining");
    says(WELL, "d", "follower");
    call("DELETE", "members/d", "undefined");
    shows("removed", WELL, "d", "removed");
    browser.open(servers.page("d"));
    shows("removed-own", WELL, "d", "removed");
    browser.open(servers.page("a"));
    servers.kill("d");
  }

  /** To server a, frozen processes look like a broken network. */
  private void theOthersFallSilent() throws Exception {
    says(WELL, "d", "removed");
    assertEquals(0, shell("kill -STOP " + servers.pid("b") + " " + servers.pid("c")));
    shows("cut-off", "Unknown: 1 of 3 voters answers; a may be cut off. Writes to a are refused", "b",
      "no response");
    assertEquals(0, shell("kill -CONT " + servers.pid("b") + " " + servers.pid("c")));
    browser.until("document.title === '" + WELL + "'");
  }

  private void theLeaderDies() throws IOException {
    servers.kill("b");
    browser.until("document.querySelector('#feed').innerText.includes('has lost contact with server b')");
    shows("one-lost", AT_RISK, "b", "down");
    servers.launchOnDisk("b");
    says(WELL, "b", "follower");
  }

  private void aDiskFills() throws Exception {
    call("POST", "leader", "{to: 'a'}");
    String ballast = "/proc/" + servers.pid("c") + "/root" + folder.resolve("c/ballast");
    assertEquals(0, shell("mkdir " + ballast + " && head -c 160M /dev/zero > " + ballast + "/most"));
    shows("low-disk", WELL, "c", "disk low");
    shell("cat /dev/zero > " + ballast + "/rest");
    writeMegabytes("last");
    shows("full-disk", AT_RISK, "c", "disk full");
    assertTrue(browser.text("#next").contains("Free up space on the disk of c"), browser.text("#next"));
  }

  private void keepWriting(String address, int count) {
    client.request(new RequestOptions().setMethod(HttpMethod.PUT).setAbsoluteURI("http://" + address + "/kv/count"))
      .compose(request -> request.send("count " + count).compose(response -> response.end()))
      .onComplete(end -> vertx.setTimer(30 + count % 70, next -> keepWriting(address, count + 1)));
  }

  private void writeMegabytes(String prefix) {
    browser.evaluate("(async () => { for (let i = 0; i < 50; i++) await fetch('../kv/" + prefix + "' + i,"
      + " {method: 'PUT', body: 'value '.repeat(10000)}); })()");
  }

  private void call(String method, String path, String body) {
    assertEquals(200, browser.evaluate("fetch('../" + path + "', {method: '" + method + "', body: JSON.stringify("
      + body + "), headers: {'Content-Type': 'application/json'}}).then(answer => answer.status)"));
  }

  private void says(String headline, String id, String badge) {
    browser.until("document.querySelector('#headline').innerText === '" + headline
      + "' && document.querySelector('[data-server=" + id + "] .badge').innerText === '" + badge + "'");
  }

  private void shows(String state, String headline, String id, String badge) throws IOException {
    says(headline, id, badge);
    browser.pictures(state, "light", "dark", "phone");
  }

  private static int shell(String command) throws Exception {
    return new ProcessBuilder("sh", "-c", command).start().waitFor();
  }
}
