package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster page of the starter project, with the ports and the three secrets of a pod. */
@Tag("full")
class StarterPageBrowserTest {

  private static final String SECRET = "made-up-secret-of-this-test-for-";
  private static final String HOST = "localhost";
  private static final String VISIBLE_BUTTONS =
    "[...document.querySelectorAll('button')].filter(each => each.checkVisibility())"
      + ".map(each => each.innerText).join()";

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient client = vertx.createHttpClient();
  private Browser browser;
  private Process starter;
  private int webPort;
  private int clientPort;

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    if (starter != null) {
      starter.destroyForcibly().onExit().join();
    }
    if (browser != null) {
      browser.close();
    }
    await(vertx.close());
  }

  private void launch() throws IOException {
    List<Integer> ports = FreePorts.take(3);
    webPort = ports.get(0);
    clientPort = ports.get(1);
    for (String who : List.of("servers", "clients", "operators")) {
      Files.writeString(folder.resolve(who), SECRET + who);
    }
    ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"), "example.Inventory");
    builder.environment().putAll(Map.of("RAFTY_ID", "a", "RAFTY_WEB_PORT", String.valueOf(webPort),
      "RAFTY_CLIENT_PORT", String.valueOf(clientPort), "RAFTY_PORT", String.valueOf(ports.get(2)),
      "RAFTY_DATA", folder.resolve("data").toString(), "RAFTY_SECRETS_FOLDER", folder.toString()));
    starter = builder.redirectErrorStream(true).redirectOutput(folder.resolve("a.log").toFile()).start();
  }

  private int status(HttpMethod method, int port, String path) {
    return await(client.request(method, port, HOST, path).compose(HttpClientRequest::send)
      .map(HttpClientResponse::statusCode).otherwise(0));
  }

  private void logIn(String host, String who) {
    browser.answerNextPrompt(SECRET + who);
    browser.open("http://" + host + ":" + clientPort + "/");
    browser.until("location.pathname === '/cluster/' && document.title.startsWith('Works')");
  }

  @Test
  void operatorsSeeTheHandlersAndThePublicSeesNoPage() throws Exception {
    Path program = Browser.program();
    launch();
    browser = Browser.start(vertx, program, Files.createDirectory(folder.resolve("browser")));
    until("a command", () -> status(HttpMethod.POST, webPort, "/stock/screws/5") == 200);
    assertEquals(404, status(HttpMethod.GET, webPort, "/cluster"));
    assertEquals(404, status(HttpMethod.GET, webPort, "/cluster/state"));
    assertEquals(401, status(HttpMethod.GET, clientPort, "/cluster/state"));

    logIn(HOST, "clients");
    assertEquals("", browser.evaluate(VISIBLE_BUTTONS));
    assertEquals(403, browser.evaluate("fetch('members', {method: 'POST', body: '{\"remove\": [\"a\"]}', headers: {"
      + "'X-Rafty': 'cluster-page', 'Content-Type': 'application/json'}}).then(response => response.status)"));
    assertEquals(true, browser.evaluate("comesDirectly()"));

    // the browser keeps a login for each origin
    logIn("raft.internal", "operators");
    assertEquals(false, browser.evaluate("comesDirectly()"), "as with kubectl port-forward, the host is another one");
    browser.until(VISIBLE_BUTTONS + " === 'Take snapshot,Add server'");
    browser.until("document.querySelector('#handlers').innerText.includes('Change')");
    assertTrue(browser.text("#summary").endsWith("1 of 1 server responds"), browser.text("#summary"));
    browser.look(360, 640, false);
    assertEquals(true, browser.evaluate("[...document.querySelectorAll('#handlers td')].every(cell =>"
      + " cell.checkVisibility() && cell.getBoundingClientRect().right <= 360"
      + " && cell.scrollWidth <= cell.clientWidth)"));
    browser.pictures("starter", "light", "phone");
    assertEquals(List.of(), browser.errors());
  }
}
