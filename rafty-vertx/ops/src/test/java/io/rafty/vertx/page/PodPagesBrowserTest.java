package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftEnvironment;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two servers have the variables that the chart sets: a name in a domain, a client port, and three secrets. Names below
 * {@code localhost} stand for that domain, because the browser does not ask DNS for them.
 */
@Tag("full")
class PodPagesBrowserTest {

  private static final String SECRET = "made-up-secret-of-this-test-for-";
  private static final int PODS = 2;
  private static final String LINKS = "[...document.querySelectorAll('#lost a')].map(link => link.href).join()";

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setAddressResolverOptions(new AddressResolverOptions()
    .setHostsValue(Buffer.buffer(String.join(" ", "127.0.0.1", host(0), host(1), host(2))))));
  private List<Integer> ports = List.of();
  private String firstDeployment = "";
  private Browser browser;

  @TempDir
  private Path folder;

  @BeforeEach
  void start() throws Exception {
    browser = Browser.start(vertx, Browser.program(), Files.createDirectory(folder.resolve("browser")));
    for (String who : List.of("servers", "clients", "operators")) {
      Files.writeString(folder.resolve(who), SECRET + who);
    }
    ports = FreePorts.take(2 * PODS + 1);
    firstDeployment = startPod(0);
    startPod(1);
  }

  @AfterEach
  void close() {
    if (browser != null) {
      browser.close();
    }
    await(vertx.close());
  }

  private static String host(int pod) {
    return "pod-" + pod + ".servers.localhost";
  }

  private String address(int pod) {
    return host(pod) + ":" + ports.get(pod);
  }

  private String page(String host, int pod) {
    return "http://" + host + ":" + ports.get(PODS + pod) + "/cluster/";
  }

  private String startPod(int pod) {
    RaftEnvironment environment = RaftEnvironment.of(Map.of("RAFTY_ID", "pod-" + pod, "RAFTY_ADDRESS", address(pod),
      "RAFTY_PEERS", address(0) + "," + address(1), "RAFTY_HOST", "127.0.0.1",
      "RAFTY_PORT", String.valueOf(ports.get(pod)), "RAFTY_CLIENT_PORT", String.valueOf(ports.get(PODS + pod)),
      "RAFTY_DATA", folder.resolve("pod-" + pod).toString(), "RAFTY_SECRETS_FOLDER", folder.toString()));
    return await(vertx.deployVerticle(RaftVerticle.create(environment.options(), KeyValueStateMachine.create())
      .routes((router, node) -> ClusterPage.create(vertx, node).operators(any -> true).mount(router, "/cluster"))));
  }

  private void openFirstPod(String host) {
    browser.answerNextPrompt(SECRET + "operators");
    browser.open(page(host, 0));
    browser.until("view.settled");
  }

  private void loseFirstPod() {
    await(vertx.undeploy(firstDeployment));
    browser.until("document.title === 'Unknown: no connection to server pod-0'");
  }

  @Test
  void aLinkLeadsToTheClientPortOfAnotherPod() {
    openFirstPod(host(0));
    loseFirstPod();
    assertEquals(page(host(1), 1), browser.evaluate(LINKS));
    browser.answerNextPrompt(SECRET + "operators");
    browser.click("#lost a");
    browser.until("view.server === 'pod-1'");
    assertEquals(List.of(), browser.errors());
  }

  @Test
  void aViewerWithAForwardedPortGetsNoLinkToAPod() {
    openFirstPod("localhost");
    loseFirstPod();
    assertEquals("", browser.evaluate(LINKS));
  }

  @Test
  void onAPhoneTheRefusalOfAClosedPortAppearsInView() {
    browser.look(360, 640, false);
    openFirstPod(host(0));
    browser.write("#add-id", "pod-2");
    browser.write("#add-address", host(2) + ":" + ports.getLast());
    browser.click("#add button");
    browser.until("(() => { const said = document.querySelector('#add-said'), box = said.getBoundingClientRect();"
      + " return said.dataset.kind === 'bad' && box.top >= 0 && box.bottom <= innerHeight + 1; })()");
    assertTrue(browser.text("#add-said").matches("(Not done|The outcome is unknown): .+"),
      browser.text("#add-said"));
  }
}
