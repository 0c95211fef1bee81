package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.HiddenValuesTest.Account;
import io.rafty.vertx.service.HiddenValuesTest.Masked;
import io.rafty.vertx.service.HiddenValuesTest.Open;
import io.rafty.vertx.service.HttpForm.State;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.validation.constraints.Min;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server logs each warning about a type once, whichever route meets that type. */
class LoggedWarningsTest {

  private static final String HOST = "127.0.0.1";
  private static final Masked PAYMENT = new Masked("4111222233334444");

  record Pay() implements Command<Masked> {
  }

  record LastPayment() implements Query<Masked> {
  }

  record Form(@Min(1) int nights) {
  }

  private final Service<State, Masked> service = Service.create("a", State.class, Masked.class)
    .command(Open.class, (state, open, step) -> new Account())
    .command(Pay.class, (state, pay, step) -> {
      step.emit(PAYMENT);
      return PAYMENT;
    })
    .query(LastPayment.class, (state, last, now) -> PAYMENT);
  private final RaftOptions options = new RaftOptions().setNodeId("a").setHost(HOST).setPort(0)
    .setRequestTimeout(240_000);
  private final WrittenLog log = WrittenLog.open();
  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  private RaftVerticle server;

  @AfterEach
  void close() {
    vertx.close().await();
    log.close();
  }

  private void start(Service<State, Masked> code, BiConsumer<ServiceNode<Masked>, RoutingContext> route) {
    server = RaftVerticle.create(options, code.newMachine()).log(InMemoryLog.create())
      .snapshots(InMemorySnapshots.create())
      .routes((router, node) -> router.route("/app").handler(context -> route.accept(code.on(node), context)));
    vertx.deployVerticle(server).await();
    code.on(server.node()).lastChange().await();
  }

  private String post(String body) {
    return http.request(HttpMethod.POST, server.actualPort(), HOST, "/app")
      .compose(request -> request.putHeader("Content-Type", "application/json").send(body)
        .compose(response -> response.body().map(text -> response.statusCode() + " " + text))).await();
  }

  private void assertWarnedOnce(String field) {
    List<String> lines = log.with(field);
    assertEquals(1, lines.size(), lines::toString);
    assertTrue(lines.get(0).startsWith("WARNING"), lines::toString);
    assertEquals(List.of(), log.with("33334444"));
  }

  private void assertMaskIsFoundBy(BiConsumer<ServiceNode<Masked>, RoutingContext> route) {
    start(service, route);
    assertEquals(List.of(), log.with("Masked.card"));

    assertTrue(post("{}").contains("4111222233334444"));
    post("{}");

    assertWarnedOnce("Masked.card");
  }

  @Test
  void aMaskIsFoundInTheResultOfACommand() {
    assertMaskIsFoundBy((node, context) -> node.serveBody(context, Pay.class));
  }

  @Test
  void aMaskIsFoundInTheAnswerToAQuery() {
    assertMaskIsFoundBy((node, context) -> node.serve(context, new LastPayment()));
  }

  @Test
  void aMaskIsFoundInTheResultOfARoute() {
    assertMaskIsFoundBy((node, context) -> node.serve(context, () -> Future.succeededFuture(Map.of("a", PAYMENT))));
  }

  record Inbox(List<String> unread) {
    @Override
    public List<String> unread() {
      List<String> copy = List.copyOf(unread);
      unread.clear();
      return copy;
    }
  }

  @Test
  void anAccessorWithASideEffectDoesNotChangeTheResultOfARoute() {
    start(service, (node, context) ->
      node.serve(context, () -> Future.succeededFuture(new Inbox(new ArrayList<>(List.of("hello"))))));

    assertEquals("200 {\"unread\":[\"hello\"]}", post(""));
  }

  @Test
  void aMaskIsFoundInTheChangeFeed() {
    start(service, ServiceNode::serveChanges);
    service.on(server.node()).request(new Pay()).await();
    Promise<Void> received = Promise.promise();

    http.request(HttpMethod.GET, server.actualPort(), HOST, "/app?after=0").compose(request -> request.send()
      .onSuccess((HttpClientResponse response) -> response.exceptionHandler(received::tryFail).handler(chunk -> {
        if (chunk.toString().contains("card")) {
          received.tryComplete();
        }
      }))).await();
    received.future().await();

    assertWarnedOnce("Masked.card");
  }

  @Test
  void aRouteNamesItsOwnClassesAndRepeatsNothingFromTheStart() {
    start(service, (node, context) -> node.serve(context, () -> node.readBody(context, Form.class)
      .map(form -> new Account())));
    assertWarnedOnce("Account.hash");

    post("{\"nights\":1}");
    post("{\"nights\":1}");

    assertWarnedOnce("Account.hash");
    assertWarnedOnce("Form.nights");
  }

  @Test
  void aRouteNamesAHiddenFieldOfAClassThatTheServiceLacks() {
    start(Service.create("a", State.class, Masked.class),
      (node, context) -> node.serve(context, () -> Future.succeededFuture(List.of(new Account()))));

    post("");

    assertWarnedOnce("Account.hash");
  }

  @Test
  void aValidatorGetsTheBodyOfARoute() {
    start(service.validator(request -> {
      if (request instanceof Form form && form.nights < 1) {
        throw new CommandFailedException(400, "INVALID", "too few nights");
      }
    }), (node, context) -> node.serve(context, () -> node.readBody(context, Form.class)));

    assertEquals("200 {\"nights\":1}", post("{\"nights\":1}"));
    assertTrue(post("{\"nights\":-3}").startsWith("400 "));
    assertEquals(List.of(), log.with("Form.nights"));
  }

  @Test
  @Tag("full")
  void theGroupsOfAServerShareOneWarning(@TempDir Path folder) {
    RaftGroups host = RaftGroups.create(options.setDataFolder(folder.toString()));
    vertx.deployVerticle(host).await();
    for (String group : List.of("one", "two")) {
      vertx.deployVerticle(host.verticle(group, service.newMachine())).await();
      service.on(host.nodes().get(group)).lastChange().await();
    }

    assertWarnedOnce("Account.hash");
  }
}
