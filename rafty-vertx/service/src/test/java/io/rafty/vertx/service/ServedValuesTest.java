package io.rafty.vertx.service;

import static io.rafty.vertx.service.HiddenValuesTest.assertNames;
import static io.rafty.vertx.service.HiddenValuesTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.HiddenValuesTest.Masked;
import io.rafty.vertx.service.HttpForm.State;
import io.rafty.vertx.service.SkippedChecksTest.Bean;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.validation.constraints.Min;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of route does what the classes of its bodies and responses say. */
class ServedValuesTest {

  private static final String HOST = "127.0.0.1";
  private static final Masked PAYMENT = new Masked("4111222233334444");
  private static final String MASKED = "{\"card\":\"****4444\"}";

  record Pay() implements Command<Masked> {
  }

  record LastPayment() implements Query<Masked> {
  }

  record Form(@Min(1) int nights) {
  }

  /** Its accessor throws an exception that would pass for a rejection. */
  record Refusing(String card) {
    @Override
    public String card() {
      throw new CommandFailedException(409, "CONFLICT", card);
    }
  }

  record Refuse() implements Command<Refusing> {
  }

  record Payments(int count) implements Query<List<Masked>> {
  }

  record Count() implements Query<Integer> {
  }

  record Stamp(@JsonIgnore Instant at) implements Command<Void> {
  }

  private final Service<State, Masked> service = Service.create("a", State.class, Masked.class)
    .command(Pay.class, (state, pay, step) -> {
      step.emit(PAYMENT);
      step.emit(new Masked("123"));
      return PAYMENT;
    })
    .command(Refuse.class, (state, refuse, step) -> {
      state.all().add("applied");
      return new Refusing("secret");
    })
    .command(Stamp.class, (state, stamp, step) -> null)
    .query(Count.class, (state, count, now) -> state.all().size())
    .query(Payments.class, (state, payments, now) -> Collections.nCopies(payments.count, PAYMENT))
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

  private <E> void start(Service<State, E> code, BiConsumer<ServiceNode<E>, RoutingContext> route) {
    server = RaftVerticle.create(options, code.newMachine()).log(InMemoryLog.create())
      .snapshots(InMemorySnapshots.create())
      .routes((router, node) -> router.route("/app").handler(context -> route.accept(code.on(node), context)));
    vertx.deployVerticle(server).await();
    code.on(server.node()).lastChange().await();
  }

  private String post(String body) {
    return http.request(HttpMethod.POST, server.actualPort(), HOST, "/app")
      .compose(request -> request.putHeader("Content-Type", "application/json")
        .putHeader("Idempotency-Key", "same").send(body)
        .compose(response -> response.body().map(text -> response.statusCode() + " " + text))).await();
  }

  private void assertWarnedOnce(String field) {
    List<String> lines = log.with(field);
    assertEquals(1, lines.size(), lines::toString);
    assertTrue(lines.get(0).startsWith("WARNING"), lines::toString);
  }

  private void assertIsMaskedBy(BiConsumer<ServiceNode<Masked>, RoutingContext> route, String expected) {
    start(service, route);

    assertEquals(expected.replace("#", MASKED), post("{}"));
    assertEquals(expected.replace("#", MASKED), post("{}"));
  }

  @Test
  void theResultOfACommandIsMaskedAlsoForARetry() {
    assertIsMaskedBy((node, context) -> node.serveBody(context, Pay.class), "200 #");
    assertEquals(2, service.on(server.node()).lastChange().await());
  }

  @Test
  void theAnswerToAQueryIsMaskedButNotForJavaCallers() {
    assertIsMaskedBy((node, context) -> node.serve(context, new LastPayment()), "200 #");
    assertEquals(PAYMENT, service.on(server.node()).read(new LastPayment()).await());
    assertEquals(PAYMENT, service.on(server.node()).request(new Pay()).await());
  }

  @Test
  void theResultOfARouteIsMasked() {
    assertIsMaskedBy((node, context) -> node.serve(context, () -> Future.succeededFuture(List.of(PAYMENT))), "200 [#]");
  }

  @Test
  void anErrorBodyIsMasked() {
    assertIsMaskedBy((node, context) -> node.withErrorBody((http, error) -> PAYMENT)
      .serveFailure(context, new CommandFailedException("no")), "422 #");
  }

  @Test
  void theLimitOfAnAnswerAppliesToItsResponse() {
    int count = 20_000;
    String expected = "[" + String.join(",", Collections.nCopies(count, MASKED)) + "]";
    Iterator<Integer> counts = List.of(count, count + 1).iterator();
    start(service.answerLimit(expected.length()), (node, context) -> node.serve(context, new Payments(counts.next())));

    assertEquals("200 " + expected, post(""));
    assertTrue(post("").contains(CommandFailedException.ANSWER_TOO_LARGE));
  }

  private void assertAppliedOnceWithoutResult(String reason) {
    for (String response : List.of(post("{}"), post("{}"))) {
      assertTrue(response.startsWith("504 {\"error\":\"UNKNOWN_OUTCOME\"") && response.contains(reason), response);
      assertFalse(response.contains("secret"), response);
    }
    assertEquals(1, service.on(server.node()).read(new Count()).await());
    assertEquals(2, log.with("its result cannot be shown").size());
  }

  @Test
  void anAccessorThatThrowsDoesNotPassForARejectionOfTheCommand() {
    start(service, (node, context) -> node.serveBody(context, Refuse.class));

    assertAppliedOnceWithoutResult("the command was applied");
  }

  @Test
  void anAccessorThatThrowsDoesNotPassForARejectionOfTheRoute() {
    start(service, (node, context) -> node.serve(context, () -> node.request(context, new Refuse())));

    assertAppliedOnceWithoutResult("may have taken effect");
  }

  @Test
  void theChangeFeedIsMaskedAndEndsAtAnAccessorThatThrows() {
    start(service, ServiceNode::serveChanges);
    service.on(server.node()).request(new Pay()).await();

    assertFeedShowsOneMaskedCardAndEnds();
  }

  private void assertFeedShowsOneMaskedCardAndEnds() {
    String stream = http.request(HttpMethod.GET, server.actualPort(), HOST, "/app?after=0")
      .compose(request -> request.send().compose(HttpClientResponse::body)).await().toString();

    assertEquals(List.of("data: " + MASKED), stream.lines().filter(line -> line.contains("card")).toList());
    assertTrue(stream.contains("event: lost"), stream);
  }

  /** Stands for two releases of a class. The later one masks the card in its constructor. */
  record Paid(String card) {
    static final AtomicBoolean MASKS = new AtomicBoolean();

    Paid {
      card = MASKS.get() ? "****" + card.substring(card.length() - 4) : card;
    }
  }

  @Test
  void theChangeFeedShowsAnOldEventAsTheCurrentConstructorLeavesIt() {
    Paid.MASKS.set(false);
    Service<State, Paid> code = Service.create("a", State.class, Paid.class).command(Pay.class, (state, pay, step) -> {
      step.emit(new Paid("4111222233334444"));
      step.emit(new Paid("123"));
      return PAYMENT;
    });
    start(code, ServiceNode::serveChanges);
    code.on(server.node()).request(new Pay()).await();

    Paid.MASKS.set(true);

    assertFeedShowsOneMaskedCardAndEnds();
  }

  @Test
  void aBodyOfARouteWithASkippedConstraintFailsEachRequest() {
    start(service, (node, context) -> node.serve(context, () -> node.readBody(context, Form.class)));

    assertTrue(post("{\"nights\":-3}").startsWith("500 "));
    assertTrue(post("{\"nights\":1}").startsWith("500 "));
    assertNames(refusal(() -> service.routeSerializers().ofBody(Form.class, vertx)), "Form.nights");
  }

  @Test
  @ExpectSevere("a route has failed with status 500")
  void noBodyBypassesASetterEvenIfAControllerIsDeclared() {
    Service<State, Masked> code = service.suppressValidationWarnings().command(Bean.class, (state, bean, step) -> null);
    start(code, (node, context) -> node.serveBody(context, Bean.class));

    assertTrue(post("{\"open\":\"\",\"nights\":1,\"admin\":true,\"allowed\":true}").startsWith("500 "));
    assertNames(refusal(() -> code.routeSerializers().ofBody(Bean.class, vertx)), "Bean.nights", "Bean.admin");
  }

  @Test
  void aRouteRepeatsNoWarningFromTheStart() {
    start(service, (node, context) -> node.serveBody(context, Stamp.class));

    assertTrue(post("{}").startsWith("400 "));

    assertWarnedOnce("Stamp.at, which has no empty value");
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

    assertWarnedOnce("Stamp.at, which has no empty value");
  }
}
