package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An operator logs in at the browser's own prompt. The browser treats {@code localhost} like HTTPS, and names the site
 * of each request. It does not for {@code raft.internal}, which stands for a server with plain HTTP.
 */
@Tag("full")
class PageLoginBrowserTest {

  private static final String SERVER_SECRET = "s".repeat(32);
  private static final String OPERATOR_SECRET = "o".repeat(32);
  private static final String PRESS_SNAPSHOT = "fetch('snapshot', {method: 'POST', body: '{}', headers: {"
    + "'X-Rafty': 'cluster-page', 'Content-Type': 'application/json'}}).then(response => response.status)";

  private record Call(String path, boolean hasLogin, int status) { }

  private final Vertx vertx = Vertx.vertx();
  /** The requests that the other site has made. */
  private final List<Call> foreignCalls = new CopyOnWriteArrayList<>();
  private Browser browser;

  @TempDir
  private Path folder;

  @BeforeEach
  void startBrowser() throws Exception {
    browser = Browser.start(vertx, Browser.program(), Files.createDirectory(folder.resolve("browser")));
  }

  @AfterEach
  void close() {
    if (browser != null) {
      browser.close();
    }
    await(vertx.close());
  }

  private String file(String secret) throws IOException {
    return Files.writeString(folder.resolve(secret), secret).toString();
  }

  /** Returns the origin of the server. */
  private String start(String host, SecurityOptions security) {
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("1").setHost("127.0.0.1").setPort(0)
        .setDataFolder(folder.resolve("data").toString()).setSecurity(security), KeyValueStateMachine.create())
      .routes((router, node) -> {
        router.route().order(Integer.MIN_VALUE).handler(this::recordIfForeign);
        ClusterPage.create(vertx, node).operators(context -> true).mount(router, "/cluster");
      });
    await(vertx.deployVerticle(server));
    return "http://" + host + ":" + server.actualPort();
  }

  private void recordIfForeign(RoutingContext context) {
    if (context.request().params().contains("foreign")) {
      context.addHeadersEndHandler(sent -> foreignCalls.add(new Call(context.request().path(),
        context.request().headers().contains("Authorization"), context.response().getStatusCode())));
    }
    context.next();
  }

  private void logIn(String origin, String secret) {
    browser.answerNextPrompt(secret);
    browser.open(origin + "/cluster");
    browser.until("document.querySelector('#headline').innerText.startsWith('Works')");
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "raft.internal"})
  void theSecretOpensThePageButNoOtherSiteCanUseTheLogin(String host) throws IOException {
    String origin = start(host, new SecurityOptions().setSecretPath(file(SERVER_SECRET)));
    logIn(origin, SERVER_SECRET);
    assertEquals(200, browser.evaluate(PRESS_SNAPSHOT));
    assertEquals(List.of(), browser.errors());

    // another port of the same host is the nearest other origin, so the browser holds back the least
    String attack = """
      <meta name="referrer" content="no-referrer">
      <img src="ORIGIN/backup?foreign"><script src="ORIGIN/status?foreign"></script>
      <iframe src="ORIGIN/cluster/state?foreign"></iframe>
      <script>
      fetch('ORIGIN/snapshot?foreign', {method: 'POST', mode: 'no-cors', credentials: 'include'});
      fetch('ORIGIN/command?foreign', {method: 'POST', mode: 'no-cors', credentials: 'include', body: 'x'});
      </script>""".replace("ORIGIN", origin);
    int otherPort = await(vertx.createHttpServer().requestHandler(request -> request.response()
      .putHeader("Content-Type", "text/html").end(attack)).listen(0, "127.0.0.1")).actualPort();
    browser.open("http://" + host + ":" + otherPort + "/");
    until("the requests of the other site", () -> foreignCalls.size() >= 5);
    browser.evaluate("setTimeout(() => location.href = '" + origin + "/members?foreign')");
    until("the navigation", () -> foreignCalls.stream().anyMatch(call -> call.path.equals("/members")));

    assertTrue(foreignCalls.stream().anyMatch(Call::hasLogin), foreignCalls::toString);
    assertEquals(List.of(), foreignCalls.stream().filter(call -> call.status != 401).toList());
  }

  @Test
  void theButtonsNeedTheOperatorSecretIfThereIsOne() throws IOException {
    SecurityOptions security = new SecurityOptions().setSecretPath(file(SERVER_SECRET))
      .setOperatorSecretPath(file(OPERATOR_SECRET));
    String origin = start("localhost", security);
    logIn(origin, SERVER_SECRET);
    assertEquals(403, browser.evaluate(PRESS_SNAPSHOT));

    // the browser keeps a login for each origin
    logIn(origin.replace("localhost", "raft.internal"), OPERATOR_SECRET);
    assertEquals(200, browser.evaluate(PRESS_SNAPSHOT));
  }
}
