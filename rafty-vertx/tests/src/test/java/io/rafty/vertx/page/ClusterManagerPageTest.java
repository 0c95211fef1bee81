package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.cluster.ManagedNodes;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class ClusterManagerPageTest {

  @RegisterExtension
  final ManagedNodes nodes = new ManagedNodes();

  private static HttpServer serve(Vertx node) {
    return serve(node, ClusterManagerPage.create(node));
  }

  private static HttpServer serve(Vertx node, ClusterManagerPage page) {
    Router router = Router.router(node);
    page.mount(router, "/cluster");
    return await(node.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"));
  }

  private static void consume(Vertx node, Stream<String> addresses) {
    await(Future.all(addresses.map(each -> node.eventBus().consumer(each, message -> { }).completion()).toList()));
  }

  private static HttpResponse<Buffer> post(Vertx node, HttpServer server, Map<String, String> headers, String body) {
    WebClient web = WebClient.create(node);
    return await(web.post(server.actualPort(), "127.0.0.1", "/cluster/dead")
      .putHeaders(MultiMap.caseInsensitiveMultiMap().addAll(headers)).sendBuffer(Buffer.buffer(body))
      .onComplete(end -> web.close()));
  }

  @Test
  void onlyAnOperatorMayDeclareNodesDeadAndOnlyWithValidJson() throws IOException {
    RaftClusterOptions options = ManagedNodes.loopback(1);
    Vertx node = nodes.start(options);
    HttpServer open = serve(node, ClusterManagerPage.create(node)
      .operators(context -> context.request().headers().contains("X-Operator")));
    Map<String, String> operator = Map.of("X-Operator", "yes", "Content-Type", "application/json");
    String own = "{\"addresses\": [\"127.0.0.1:" + options.getPort() + "\"]}";

    assertEquals(403, post(node, serve(node), operator, own).statusCode());
    assertEquals(403, post(node, open, Map.of("Content-Type", "application/json"), own).statusCode());
    assertEquals(415, post(node, open, Map.of("X-Operator", "yes", "Content-Type", "text/plain"), own).statusCode());
    assertEquals(403, post(node, open, Map.of("X-Operator", "yes", "Content-Type", "application/json", "Origin",
      "https://other.example"), own).statusCode());
    Map.of(own, "nodes are responding", "{\"addresses\": [\"typo:7700\"]}", "that this node knows", "{\"addresses\":"
      + " []}",
      "one or more", "{\"addresses\": \"a\"}", "write the body as", "[", "write the body as").forEach((body, why) -> {
        HttpResponse<Buffer> refusal = post(node, open, operator, body);
        assertEquals(400, refusal.statusCode());
        assertTrue(refusal.bodyAsString().contains(why), refusal.bodyAsString());
      });
  }

  @Test
  @Tag("full")
  void anOperatorDeclaresASilentReplicaDeadAndTheSurvivorServesItsData() throws IOException {
    RaftClusterOptions options = ManagedNodes.loopback(2).setNodeTimeout(1500);
    Vertx survivor = nodes.start(options);
    Vertx silent = nodes.start(options);
    String address = "127.0.0.1:" + (options.getPort() + 1);
    await(silent.sharedData().getAsyncMap("orders").compose(map -> map.put("key", "value")));
    await(survivor.sharedData().getAsyncMap("orders").compose(map -> map.get("key")));
    HttpServer server = serve(survivor, ClusterManagerPage.create(survivor).operators(context -> true));

    ManagedNodes.whileFrozen(silent, () -> {
      until("the survivor asks for a declaration", () -> ManagedNodes.overview(survivor).trouble()
        .startsWith("make sure that these nodes have stopped before you declare them dead: [" + address + "]"));
      assertEquals(200, post(survivor, server, Map.of("Content-Type", "application/json"),
        "{\"addresses\": [\"" + address + "\"]}").statusCode());
      until("the survivor is ready", () -> ManagedNodes.overview(survivor).ready());
      assertEquals("value", await(survivor.sharedData().getAsyncMap("orders").compose(map -> map.get("key"))));
    });
  }

  @Test
  @Tag("full")
  void ofAHundredThousandAddressesAHundredAreSentAndAnyCanBeFound() throws IOException {
    Vertx node = nodes.start(ManagedNodes.loopback(1));
    RaftClusterManager manager = RaftClusterManager.of(node);
    await(Future.all(IntStream.range(0, 100_000).mapToObj(seq -> Future.<Void>future(added -> manager.addRegistration(
      seq == 0 ? "a".repeat(20_000) : "user." + seq, new RegistrationInfo(manager.getNodeId(), seq, false), added)))
      .toList()));
    WebClient web = WebClient.create(node);
    int port = serve(node).actualPort();
    Buffer all = await(web.get(port, "127.0.0.1", "/cluster/state").send()).body();
    assertTrue(all.length() < 12_000, all::toString);
    assertEquals(100_000, all.toJsonObject().getInteger("addresses"));
    assertTrue(all.toJsonObject().getJsonArray("warnings").isEmpty());
    assertEquals(false, all.toJsonObject().getBoolean("insecure"));
    assertEquals(100, all.toJsonObject().getJsonArray("listed").size());
    assertEquals(11, await(web.get(port, "127.0.0.1", "/cluster/state?prefix=user.7777").send()).bodyAsJsonObject()
      .getJsonArray("listed").size());
    web.close();
  }

  @Test
  @Tag("full")
  void aBrowserShowsNodesAndConsumersUntilTheyGo(@TempDir Path folder) throws Exception {
    Path program = Browser.program();
    RaftClusterOptions options = ManagedNodes.loopback(3).setClusterName("shop");
    List<Vertx> all = Stream.generate(() -> nodes.start(options)).limit(3).toList();
    all.forEach(node -> consume(node, Stream.of("cache.invalidate", "orders.create", "orders.create")));
    consume(all.get(1), Stream.of("mail.send", "orders.ship"));
    consume(all.get(2), Stream.concat(Stream.of("orders.ship", "orders.cancel", "<img src=x>"),
      IntStream.range(0, 1200).mapToObj(user -> "user." + user)));
    HttpServer server = serve(all.get(0));
    try (Browser browser = Browser.start(all.get(0), program, folder)) {
      browser.open("http://127.0.0.1:" + server.actualPort() + "/cluster/");
      shows(browser, "Works; would survive the loss of 1 of 3 voters", "3 nodes · 1,206 addresses · 1,214 consumers",
        "<img src=x>", "orders.create\t6\tall", "mail.send\t1\t127.0.0.1:" + (options.getPort() + 1),
        "These are the first 100");
      browser.write("#prefix", "orders.");
      browser.until("document.querySelectorAll('#addresses tr').length === 3");
      browser.pictures("cluster-manager", "light");
      await(all.get(2).close());
      shows(browser, "Works, but cannot tolerate a failure", "2 nodes · 4 addresses · 8 consumers");
      assertEquals(List.of(), browser.errors());
      await(server.close());
      shows(browser, "Unknown: the node does not respond");
    }
  }

  private static void shows(Browser browser, String... texts) {
    Stream.of(texts).forEach(text -> browser.until("document.body.innerText.includes(" + Browser.quoted(text) + ")"));
  }
}
