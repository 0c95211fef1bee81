package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.handler.HttpException;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mistakes of a first application are reported with their cause. */
class FirstMistakesTest {

  private static final StateMachine ECHO = (index, command) -> Future.succeededFuture(command);
  private static final Buffer HELLO = Buffer.buffer("hello");

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  private final Logger logger = Logger.getLogger("io.rafty.vertx");
  private final RaftOptions options;
  private final int port;

  FirstMistakesTest() throws IOException {
    port = FreePorts.take(1).get(0);
    options = new RaftOptions().setNodeId("a").setPort(port);
  }

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    logger.setFilter(null);
    await(vertx.close());
  }

  @Test
  void aNodeDoesNotShareThePortOfTheApplicationsServer() {
    await(vertx.createHttpServer().requestHandler(request -> request.response().end()).listen(port, "localhost"));
    fails(vertx.deployVerticle(verticle(ECHO)), BindException.class, "cannot listen on localhost:" + port);
  }

  @Test
  void aPeerThatIsNoAddressFailsTheDeployment() {
    for (String peer : List.of("localhost:1,localhost:2", "http://localhost:1", "localhost")) {
      options.setPeers(List.of(peer));
      fails(vertx.deployVerticle(verticle(ECHO)), IllegalArgumentException.class, "'" + peer + "' is not an address");
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aServerWhoseNameOnlyItsOwnMachineReachesSaysSo() {
    Vertx debian = Vertx.vertx(new VertxOptions().setAddressResolverOptions(
      new AddressResolverOptions().setHostsValue(Buffer.buffer("127.0.1.1 a.test\n127.0.0.2 b.test"))));
    try (WrittenLog log = WrittenLog.open()) {
      options.setHost("a.test").setPeers(List.of("a.test:" + port, "b.test:" + port));
      await(debian.deployVerticle(verticle(ECHO)));
      until("it names the hosts file", () -> !log.with("the host 'a.test' is 127.0.1.1 here").isEmpty());
    } finally {
      await(debian.close());
    }
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.2, true", "127.0.0.1, false"})
  void aServerThatItsPeersListUnderAnotherNameSaysSo(String listed, boolean other) {
    List<String> lines = new CopyOnWriteArrayList<>();
    logger.setFilter(line -> lines.add(line.getMessage()));
    options.setPeers(List.of(listed + ":" + port));
    deploy(verticle(ECHO));
    assertEquals(other, lines.stream().anyMatch(line -> line.contains("set option 'host' or 'address'")),
      lines::toString);
  }

  @Test
  void aDeployedVerticleRefusesSettingsThatItWouldIgnore() {
    RaftVerticle raft = deploy(verticle(ECHO));
    assertThrows(IllegalStateException.class, () -> raft.authenticate(context -> context.fail(401)));
    assertThrows(IllegalStateException.class, () -> raft.routes((router, node) -> { }));
    assertThrows(IllegalStateException.class, () -> raft.machine("late", ECHO));
  }

  @Test
  @ExpectSevere("event=StateMachineFailed")
  void theCallerLearnsWhatApplyHasThrown() {
    // without sessions, the command is not repeated until the timeout
    options.setSessionTimeout(0).setRequestTimeout(Waiting.HANGS);
    RaftNode node = deploy(verticle((index, command) -> Future.failedFuture(new ArithmeticException("/ by 0")))).node();
    fails(node.request(HELLO), UnknownOutcomeException.class, "ArithmeticException: / by 0");
  }

  @Test
  void aCodecSaysThatItCannotEncodeNull() {
    fails(Future.succeededFuture().map(nothing -> Codec.text().encode(null)), NullPointerException.class,
      "Codec.text() cannot encode null");
  }

  @Test
  void aMissingSecretHasItsOwnCode() throws IOException {
    options.setSecurity(new SecurityOptions().setSecretPath(secret("s")).setClientSecretPath(secret("c")));
    deploy(verticle(ECHO));
    assertEquals("UNAUTHORIZED", get("/status").getString("error"));
  }

  @Test
  void aWrongPathOrMethodIsNamed() {
    deploy(verticle(ECHO));
    assertEquals(JsonObject.of("error", "NOT_FOUND", "reason", "no route accepts GET /typo"), get("/typo"));
    assertEquals("METHOD_NOT_ALLOWED", get("/command").getString("error"));
  }

  @Test
  void aRouteThatFailsKeepsItsOwnReason() {
    deploy(verticle(ECHO).routes((router, node) ->
      router.get("/seat").handler(context -> context.fail(new HttpException(400, "name a row")))));
    assertEquals("name a row", get("/seat").getString("reason"));
  }

  @Test
  void theExceptionOfARouteIsLoggedWithinBounds() {
    List<Throwable> logged = new CopyOnWriteArrayList<>();
    logger.setFilter(line -> line.getThrown() == null || !logged.add(line.getThrown()));
    deploy(verticle(ECHO).routes((router, node) ->
      router.get("/seat").handler(context -> context.fail(new IllegalStateException("x".repeat(900_000))))));

    int status = await(http.request(HttpMethod.GET, port, "127.0.0.1", "/seat")
      .compose(request -> request.send().map(response -> response.statusCode())));

    assertEquals(500, status);
    assertEquals(1, logged.size());
    assertTrue(logged.get(0).toString().length() <= Failures.MAX_TEXT_CHARS);
  }

  private RaftVerticle verticle(StateMachine machine) {
    return RaftVerticle.create(options.setDataFolder(folder.resolve("data").toString()), machine);
  }

  private RaftVerticle deploy(RaftVerticle raft) {
    return await(vertx.deployVerticle(raft).map(raft));
  }

  private String secret(String letter) throws IOException {
    return Files.writeString(folder.resolve(letter), letter.repeat(32)).toString();
  }

  /** Runs on the event loop, so that the body cannot arrive before its handler is set. */
  private JsonObject get(String path) {
    return await(Future.<Buffer>future(body -> vertx.runOnContext(now ->
      http.request(HttpMethod.GET, port, "localhost", path)
        .compose(request -> request.send().compose(HttpClientResponse::body)).onComplete(body)))).toJsonObject();
  }

  private static void fails(Future<?> outcome, Class<? extends Throwable> type, String text) {
    until("the call has ended", outcome::isComplete);
    String message = String.valueOf(assertInstanceOf(type, outcome.cause()).getMessage());
    assertTrue(message.contains(text), message);
  }
}
