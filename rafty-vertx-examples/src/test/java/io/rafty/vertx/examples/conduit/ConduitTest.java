package io.rafty.vertx.examples.conduit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.WrittenLog;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The API of one real server. The tests share it, so each has its own users. JSON is written with single quotes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConduitTest {

  private static final String HOST = "localhost";
  private static final String PASSWORD = "correct horse";
  private static final String NONE = "";

  private final WrittenLog log = WrittenLog.open();
  private final Vertx vertx = Vertx.vertx();
  private final WebClient client = WebClient.create(vertx);
  private int port;
  private int raftPort;
  private Path data;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    List<Integer> ports = FreePorts.take(2);
    port = ports.get(0);
    raftPort = ports.get(1);
    data = folder;
    RaftNode node = Conduit.start(vertx, Map.of("RAFTY_ID", "a", "RAFTY_DATA", folder.toString(), "RAFTY_WEB_PORT",
      String.valueOf(port), "RAFTY_PORT", String.valueOf(ports.get(1)), "CONDUIT_SECRET", "s".repeat(32)), 10);
    Blog.SERVICE.on(node).read(new ArticleLists.Tags()).await();
  }

  @AfterAll
  void close() {
    vertx.close().await();
    log.close();
    // a warning about a type has the full name of its class
    assertEquals(List.of(), log.with(Conduit.class.getPackageName() + "."));
  }

  private HttpResponse<Buffer> send(String request, String token, String key, String body) {
    String[] methodAndPath = request.split(" ");
    HttpRequest<Buffer> http = client.request(HttpMethod.valueOf(methodAndPath[0]), port, HOST, methodAndPath[1])
      .putHeader("Content-Type", "application/json");
    if (!token.isEmpty()) {
      http.putHeader("Authorization", "Token " + token);
    }
    if (!key.isEmpty()) {
      http.putHeader("Idempotency-Key", key);
    }
    return http.sendBuffer(Buffer.buffer(body.replace('\'', '"'))).await();
  }

  private HttpResponse<Buffer> send(String request, String token, String body) {
    return send(request, token, NONE, body);
  }

  private static JsonObject json(int status, String name, HttpResponse<Buffer> response) {
    assertEquals(status, response.statusCode(), response.bodyAsString());
    return response.bodyAsJsonObject().getJsonObject(name);
  }

  private static void assertError(int status, String subject, String reason, HttpResponse<Buffer> response) {
    assertEquals(JsonObject.of(subject, JsonArray.of(reason)), json(status, "errors", response));
  }

  private static String user(String name, String email, String password) {
    return "{'user':{'username':'" + name + "','email':'" + email + "','password':'" + password + "'}}";
  }

  private String signUp(String name) {
    return json(201, "user", send("POST /api/users", NONE, user(name, name + "@x", PASSWORD))).getString("token");
  }

  private JsonObject publish(String token, String key, String more) {
    return json(201, "article",
      send("POST /api/articles", token, key, "{'article':{'title':'T','description':'d','body':'b'" + more + "}}"));
  }

  @Test
  void onlyTheRaftPortHasTheClusterPage() {
    assertTrue(client.get(raftPort, HOST, "/").send().await().bodyAsString().contains("Busiest handlers"));
    assertEquals(404, client.get(port, HOST, "/cluster/").send().await().statusCode());
  }

  @Test
  void onlyTheCurrentPasswordLogsIn() {
    String token = signUp("ann");
    json(200, "user", send("PUT /api/user", token, "{'user':{'password':'another one'}}"));

    assertEquals(Set.of("email", "username", "bio", "image", "token"),
      json(200, "user", send("POST /api/users/login", NONE, user("ann", "ann@x", "another one"))).fieldNames());
    assertError(401, "credentials", "invalid", send("POST /api/users/login", NONE, user("ann", "ann@x", PASSWORD)));
    assertError(401, "credentials", "invalid", send("POST /api/users/login", NONE, user("ann", "none@x", PASSWORD)));
  }

  @Test
  void aSignUpCanBeRetriedWithItsKey() {
    for (int attempt = 0; attempt < 2; attempt++) {
      json(201, "user", send("POST /api/users", NONE, "1", user("bob", "bob@x", PASSWORD)));
    }
    json(201, "user", send("POST /api/users", NONE, "1", user("bea", "bea@x", PASSWORD)));
    assertFalse(json(422, "errors", send("POST /api/users", NONE, "1", user("bob", "bob@x", "a guess"))).isEmpty());
    assertError(409, "email", "has already been taken", send("POST /api/users", NONE, user("bo", "bob@x", PASSWORD)));
  }

  @Test
  void eachUserHasTheirOwnIdempotencyKeys() {
    String cat = signUp("cat");
    JsonObject first = publish(cat, "1", "");

    assertEquals(first, publish(cat, "1", ""));
    assertEquals("cy", publish(signUp("cy"), "1", "").getJsonObject("author").getString("username"));
  }

  @Test
  void onlyTheTokenChoosesTheUser() {
    String dan = signUp("dan");
    String owner = dan.split("\\.")[0];
    String dee = signUp("dee");
    String article = "/api/articles/" + publish(dan, NONE, "").getString("slug");
    String comment = article + "/comments/"
      + json(201, "comment", send("POST " + article + "/comments", dan, "{'comment':{'body':'c'}}")).getLong("id");

    assertEquals("dee", publish(dee, NONE, ",'user':" + owner).getJsonObject("author").getString("username"));
    assertError(403, "article", "forbidden", send("PUT " + article, dee, "{'article':{'user':" + owner + "}}"));
    assertError(403, "article", "forbidden", send("DELETE " + article, dee, NONE));
    assertError(403, "comment", "forbidden", send("DELETE " + comment, dee, NONE));
    assertError(401, "token", "is missing", send("DELETE " + article, NONE, NONE));
    assertError(401, "token", "is invalid", send("DELETE " + article, owner + dee.substring(dee.indexOf('.')), NONE));
    assertEquals(204, send("DELETE " + article, dan, NONE).statusCode());
    assertError(404, "article", "not found", send("GET " + article, NONE, NONE));
  }

  @Test
  void anUpdateKeepsMissingFieldsAndClearsNullFields() {
    String eve = signUp("eve");
    send("PUT /api/user", eve, "{'user':{'bio':'hi','image':'eve.png'}}");
    send("PUT /api/user", eve, "{'user':{'image':null}}");

    assertEquals(new JsonObject("{\"username\":\"eve\",\"bio\":\"hi\",\"image\":null,\"following\":false}"),
      json(200, "profile", send("GET /api/profiles/eve", NONE, NONE)));
  }

  @Test
  void invalidInputGetsTheErrorsOfTheSpecification() {
    String fay = signUp("fay");

    assertError(422, "user", "is missing", send("POST /api/users", NONE, "{}"));
    assertError(422, "password", "can't be blank", send("POST /api/users/login", NONE, "{'user':{'email':'a'}}"));
    assertError(422, "username", "can't be blank", send("POST /api/users", NONE, user(" ", "a", "b")));
    assertError(422, "password", "is too short", send("PUT /api/user", fay, "{'user':{'password':'short'}}"));
    assertError(422, "body", "is invalid", send("POST /api/articles", fay, "{"));
    assertError(422, "body", "is invalid", send("GET /api/articles?limit=many", NONE, NONE));
  }

  @Test
  void thePublicPortHasTheProbesButNoRouteOfTheNode() {
    assertEquals(200, send("GET /health/live", NONE, NONE).statusCode());
    for (String path : List.of("/backup", "/status", "/metrics")) {
      assertEquals(404, send("GET " + path, NONE, NONE).statusCode(), path);
    }
  }

  @Test
  void noPasswordReachesTheDisk() throws IOException {
    signUp("gus");
    StringBuilder stored = new StringBuilder();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(each -> Files.isRegularFile(each) && each.toFile().length() > 0).toList()) {
        stored.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    assertTrue(stored.indexOf("gus@x") >= 0, "the log was not read");
    assertEquals(-1, stored.indexOf(PASSWORD));
  }
}
