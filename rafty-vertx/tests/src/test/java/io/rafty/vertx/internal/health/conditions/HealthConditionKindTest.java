package io.rafty.vertx.internal.health.conditions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.SourceFile;
import io.rafty.vertx.health.RaftHealth;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.metrics.RaftMeters;
import io.rafty.vertx.metrics.RaftMetersOptions;
import io.rafty.vertx.page.ClusterPage;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.status.Diagnosis;
import io.rafty.vertx.tool.Program;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.Status;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks for each kind of condition that the manual, the exit code, the health check, the meters and the page agree
 * with the condition's impact. A new kind is covered without a change here.
 */
class HealthConditionKindTest {

  private static final String HOST = "127.0.0.1";
  private static final Set<String> SENTENCES = Set.of("headline", "title", "next", "summary", "detail", "note");

  private final Vertx vertx = Vertx.vertx();
  private final List<RaftNode> nodes = new ArrayList<>();
  private volatile Optional<HealthConditionKind> raised = Optional.empty();
  private volatile boolean garbled;
  private RaftNode observer;
  private int port;

  private void start() {
    List<String> ids = List.of("a", "b", "c");
    InProcessPeers peers = InProcessPeers.create();
    // with these long timeouts, only a long pause of the machine could cause a second election
    RaftOptions options = new RaftOptions().setMinElectionTimeout(4000).setMaxElectionTimeout(6000)
      .setRequestTimeout(600_000)
      .setSecurity(new SecurityOptions().setInsecure(true));
    ids.forEach(id -> nodes.add(RaftNode.create(vertx, new RaftOptions(options).setNodeId(id).setAddress(id),
      InMemoryLog.create(), InMemorySnapshots.create(), new Journal(), peers)));
    nodes.forEach(node -> peers.register(node.state().id(), node));
    Future.all(nodes.stream().map(RaftNode::start).toList()).await();
    observer = (RaftNode) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RaftNode.class},
      (proxy, method, arguments) -> method.getName().equals("inspect") ? report((String) arguments[0])
        : method.invoke(nodes.get(0), arguments));
    Router router = Router.router(vertx);
    router.get("/status/cluster").handler(context -> Diagnosis.of(observer).map(Diagnosis::toJson)
      .onSuccess(json -> context.json(garbled ? garble(json) : json)));
    RaftRouter.create(vertx, observer, options.setNodeId("a")).mountClients(router);
    // each kind gets its own page, because only the first view of a page is sure to be fresh
    Stream.of(HealthConditionKind.values()).forEach(kind -> ClusterPage.create(vertx, observer)
      .mount(router, "/" + kind));
    port = vertx.createHttpServer().requestHandler(router).listen(0, HOST).await().actualPort();
    until(() -> Diagnosis.of(observer).await().isSettled());
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      vertx.timer(5).await();
    }
  }

  /** Any node can win the election, and a condition of the leader can stop the cluster whatever its impact is. */
  private String follower() {
    return nodes.get(0).state().leaderId().equals(Optional.of("c")) ? "b" : "c";
  }

  private Future<JsonObject> report(String id) {
    return nodes.get(0).inspect(id).map(JsonObject::copy).map(report -> {
      raised.filter(kind -> id.equals(follower())).ifPresent(kind -> report.getJsonArray("conditions")
        .add(new NodeCondition(kind.stableName(), id, "something is wrong").toJson()
          .put("impact", kind.impact().name())));
      return garbled ? garble(report) : report;
    });
  }

  private static JsonObject garble(JsonObject json) {
    for (Map.Entry<String, Object> field : json) {
      if (SENTENCES.contains(field.getKey()) && field.getValue() instanceof String text && !text.isEmpty()) {
        field.setValue("xyzzy");
      } else if (field.getValue() instanceof JsonObject inner) {
        garble(inner);
      } else if (field.getValue() instanceof JsonArray all) {
        all.stream().filter(JsonObject.class::isInstance).forEach(each -> garble((JsonObject) each));
      }
    }
    return json;
  }

  private static Status ask(Handler<Promise<Status>> procedure) {
    return Future.<Status>future(procedure::handle).await();
  }

  private static List<Object> decisions(JsonObject json) {
    return Stream.of("health", "margin", "attention", "settled", "action", "situation", "about").map(json::getValue)
      .toList();
  }

  @Test
  void theManualHasTheImpactOfEachKind() throws IOException {
    String page = Files.readString(SourceFile.root().resolve("src-docs/monitoring.adoc"));
    for (HealthConditionKind kind : HealthConditionKind.values()) {
      String impact = List.of("", " attention", " margin").get(kind.impact().ordinal());
      assertTrue(page.lines().anyMatch(line -> line.matches("[|][^|]*`" + kind.stableName() + "`[^|]*[|]" + impact
        + " [|].*")), kind::name);
    }
  }

  @Test
  @Tag("full")
  void allReadersAgreeWithTheImpactOfAKindWhateverTheSentencesSay() {
    start();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    RaftMeters.create(observer, registry, new RaftMetersOptions().setPollInterval(100));
    WebClient client = WebClient.create(vertx);
    for (HealthConditionKind kind : HealthConditionKind.values()) {
      boolean attention = kind.impact() != HealthConditionKind.Impact.NONE;
      int margin = kind.impact() == HealthConditionKind.Impact.FAULT_TOLERANCE ? 0 : 1;
      raised = Optional.of(kind);
      garbled = false;
      JsonObject plain = Diagnosis.of(observer).await().toJson();
      assertEquals(List.of(attention, margin, attention), List.of(plain.getBoolean("attention"),
        plain.getInteger("margin"), !plain.getString("next").isEmpty()), kind::name);
      garbled = true;
      assertEquals(decisions(plain), decisions(Diagnosis.of(observer).await().toJson()), kind::name);
      Program.run("status", "--servers", HOST + ":" + port).ends(attention ? ExitCode.DEGRADED : ExitCode.OK);
      Status cluster = ask(RaftHealth.cluster(observer));
      assertTrue(cluster.isOk() && cluster.getData().getBoolean("attention") == attention, kind::name);
      until(() -> registry.get("rafty.attention").gauge().value() == (attention ? 1 : 0)
        && registry.get("rafty.quorum.margin").gauge().value() == margin);
      assertEquals(decisions(plain),
        decisions(client.get(port, HOST, "/" + kind + "/state").send().await().bodyAsJsonObject()), kind::name);
    }
  }

  @Test
  @Tag("full")
  void aConditionOfAllServersFailsNoProbe() {
    start();
    nodes.forEach(node -> ((LocalNode) node).tell(HealthConditionKind.KEYS_FAILING, "", "the secret is too short"));
    until(() -> nodes.stream().allMatch(node -> node.conditions().stream()
      .anyMatch(HealthConditionKind.KEYS_FAILING::is)));
    Program status = Program.run("status", "--servers", HOST + ":" + port).ends(ExitCode.DEGRADED);
    assertTrue(status.out().contains("the secret is too short"), status::toString);
    nodes.forEach(node -> assertTrue(ask(RaftHealth.liveness(node)).isOk() && ask(RaftHealth.readiness(node)).isOk()));
  }
}
