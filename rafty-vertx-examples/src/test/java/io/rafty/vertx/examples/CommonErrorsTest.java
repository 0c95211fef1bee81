package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.shared.SharedDataException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** "Troubleshooting" lists the codes, statuses and exceptions that callers really see. */
class CommonErrorsTest {

  private static final Buffer HELLO = Buffer.buffer("hello");
  private static final String CLIENT = "c".repeat(32);
  private static final String OPERATOR = "o".repeat(32);
  private static final long PATIENT = 240_000;

  private final Vertx vertx = Vertx.vertx();
  private final String page;

  @TempDir
  private Path folder;

  CommonErrorsTest() throws IOException {
    page = Files.readString(Path.of("../src-docs/errors.adoc"));
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  @ExpectSevere("event=StateMachineFailed")
  @Tag("full")
  void everyCommonMistakeHasARow() throws IOException {
    callANodeWrongly();
    callOverHttpWrongly();
    callWithoutAMajority();
    overloadANodeAndBreakItsStateMachine();
    startServersWrongly();
  }

  @Test
  void everyCodeHasARowWithItsStatus() {
    Stream.of(RejectedException.Reason.values()).filter(reason -> reason != RejectedException.Reason.NONE)
      .forEach(reason -> assertRow(reason.name(), Statuses.of(new RejectedException(reason, ""))));
    Stream.of(SharedDataException.Reason.values())
      .forEach(reason -> assertRow(reason.name(), Statuses.of(new SharedDataException(reason, ""))));
  }

  @Test
  void everyStatusMessageIsInTheSources() throws IOException {
    List<String> statements = statementsWithText();
    List<String> parts = page.split("\\| Status message \\|.*")[1].lines().filter(line -> line.startsWith("| "))
      .flatMap(line -> Stream.of(line.split("\\|")[1].split("[…;]"))).map(String::strip).toList();
    assertTrue(parts.contains("looking for a leader"), parts::toString);
    assertEquals(List.of(),
      parts.stream().filter(part -> statements.stream().noneMatch(each -> each.contains(part))).toList());
  }

  private void callANodeWrongly() throws IOException {
    RaftNode node = deploy(options("java").setMaxCommandBytes(1024)).node();
    node.request("key", HELLO).await();
    rejected(node.request("key", Buffer.buffer("bye")));
    rejected(node.request(Buffer.buffer(new byte[2048])));
    rejected(node.remove("stranger"));
    rejected(node.remove("java"));
    node.stop().await();
    rejected(node.request(HELLO));
  }

  private void callOverHttpWrongly() throws IOException {
    RaftVerticle server = deploy(options("http").setMaxCommandBytes(1024).setSecurity(new SecurityOptions()
      .setSecretPath(file("s".repeat(32))).setClientSecretPath(file(CLIENT)).setOperatorSecretPath(file(OPERATOR))));
    server.node().request(HELLO).await();
    WebClient web = WebClient.create(vertx,
      new WebClientOptions().setDefaultPort(server.actualPort()).setKeepAlive(false));
    Function<String, HttpRequest<Buffer>> post = path -> web.post(path).bearerTokenAuthentication(OPERATOR);
    answered(web.post("/command").send());
    answered(web.post("/leader").bearerTokenAuthentication(CLIENT).send());
    answered(post.apply("/command").sendBuffer(Buffer.buffer(new byte[2048])));
    answered(post.apply("/command").putHeader("X-Raft-Machine", "typo").sendBuffer(HELLO));
    answered(post.apply("/command").putHeader("X-Raft-Cluster", "other").send());
    answered(post.apply("/command").putHeader("Origin", "https://example.org").send());
    answered(post.apply("/command").putHeader("Host", "example.org").send());
    answered(post.apply("/query").sendBuffer(HELLO));
    answered(post.apply("/query?consistency=strong").sendBuffer(HELLO));
    answered(post.apply("/query?consistency=stale").sendBuffer(HELLO));
    answered(post.apply("/members").putHeader("Content-Type", "text/plain").sendBuffer(HELLO));
  }

  private void callWithoutAMajority() throws IOException {
    List<String> absent = List.of("localhost:" + FreePorts.take(1).get(0));
    rejected(deploy(options("alone").setPeers(absent).setRequestTimeout(50)).node().request(HELLO));
  }

  private void overloadANodeAndBreakItsStateMachine() throws IOException {
    Promise<Void> applying = Promise.promise();
    Promise<Buffer> result = Promise.promise();
    RaftVerticle server = RaftVerticle.create(options("slow").setMaxPendingRequests(1), (index, command) -> {
      applying.complete();
      return result.future();
    });
    vertx.deployVerticle(server).await();
    Promise<Void> broken = Promise.promise();
    server.node().onEvent(event -> {
      if (event instanceof RaftEvent.StateMachineFailed) {
        broken.complete();
      }
    }).request(HELLO);
    applying.future().await();
    rejected(server.node().request(HELLO));
    result.fail("a bug");
    broken.future().await();
    rejected(server.node().request(HELLO));
  }

  private void startServersWrongly() throws IOException {
    thrown(() -> new RaftOptions(JsonObject.of("prot", 8080)));
    thrown(() -> new RaftOptions().validate());
    RaftOptions first = options("first");
    thrown(() -> echo(first).node());
    RaftVerticle running = deploy(first);
    running.node().request(HELLO).await();
    thrown(() -> deploy(options("second").setPort(first.getPort())));
    thrown(() -> deploy(options("second").setDataFolder(first.getDataFolder())));
    vertx.undeploy(running.deploymentID()).await();
    thrown(() -> deploy(options("second").setDataFolder(first.getDataFolder())));
    try (Stream<Path> files = Files.list(Path.of(first.getDataFolder()))) {
      Files.writeString(files.filter(file -> file.toString().endsWith(".log")).findAny().orElseThrow(), "garbage");
    }
    thrown(() -> deploy(first));
  }

  private void rejected(Future<?> call) {
    RejectedException failure = assertThrows(RejectedException.class, call::await);
    assertRow(failure.reason().name(), Statuses.of(failure));
  }

  private void answered(Future<HttpResponse<Buffer>> call) {
    JsonObject body = call.await().bodyAsJsonObject();
    assertRow(body.getString("error"), call.result().statusCode());
  }

  private void thrown(Executable mistake) {
    Exception failure = assertThrows(Exception.class, mistake);
    assertTrue(page.contains("| `" + failure.getClass().getSimpleName() + "` |"), failure::toString);
  }

  private void assertRow(String code, int status) {
    assertTrue(Pattern.compile("\\| `" + code + "` \\| [\\d, ]*" + status).matcher(page).find(), status + " " + code);
  }

  private RaftOptions options(String id) throws IOException {
    return new RaftOptions().setNodeId(id).setPort(FreePorts.take(1).get(0)).setRequestTimeout(PATIENT)
      .setDataFolder(folder.resolve(id).toString());
  }

  private static RaftVerticle echo(RaftOptions options) {
    return RaftVerticle.create(options, (index, command) -> Future.succeededFuture(command));
  }

  private RaftVerticle deploy(RaftOptions options) {
    RaftVerticle server = echo(options);
    return vertx.deployVerticle(server).map(server).await();
  }

  private String file(String secret) throws IOException {
    return Files.writeString(Files.createTempFile(folder, "secret", ""), secret).toString();
  }

  /** Each statement of the library in one line, with adjacent strings joined. */
  private static List<String> statementsWithText() throws IOException {
    List<String> statements = new ArrayList<>();
    for (String module : List.of("core", "service", "client", "shared", "cluster")) {
      try (Stream<Path> files = Files.walk(Path.of("../rafty-vertx", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Stream.of(Files.readString(file).split(";\\R")).filter(statement -> statement.contains("\""))
            .forEach(statement -> statements.add(statement.replaceAll("\\s+", " ").replace("\" + \"", "")));
        }
      }
    }
    return statements;
  }
}
