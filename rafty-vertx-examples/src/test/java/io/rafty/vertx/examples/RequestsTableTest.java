package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.examples.rocks.Stores;
import io.rafty.vertx.examples.web.WebApplication;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.page.ClusterPage;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All routes read a request body in the same way, and treat user-supplied text in a response in the same way. */
@Tag("full")
class RequestsTableTest {

  private static final String HOST = "127.0.0.1";
  private static final String MARKUP = "<b>bold";
  private static final Vertx VERTX = Vertx.vertx();

  private static List<Route> json;
  private static List<Route> text;
  private static List<Route> bytes;

  /** A route, and a body that it can read. */
  private record Route(int port, String method, String path, String body) {
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    List<Integer> ports = FreePorts.take(3);
    int kv = ports.get(0);
    int web = ports.get(1);
    VERTX.deployVerticle(RaftVerticle.create(options(kv, folder), KeyValueStateMachine.create())
      .routes((router, node) -> {
        KvRoutes.mount(router, node, 1000);
        ClusterPage.create(VERTX, node).operators(anyone -> true).mount(router, "/page");
        router.put("/echo").handler(asked -> Bodies.readText(asked, 1000, said -> Bodies.answerText(asked, said)));
      })).await();
    VERTX.deployVerticle(new WebApplication(), new DeploymentOptions().setConfig(JsonObject.of("http",
      JsonObject.of("port", web), "raft", options(web, folder).setAddress(HOST + ":" + web + "/raft")
      .setSecurity(new SecurityOptions().setInsecure(true)).toJson()))).await();
    Stores.serve(VERTX, options(ports.get(2), folder));
    json = Stream.concat(Stream.of("", "/page").flatMap(above -> Stream.of(
        new Route(kv, "POST", above + "/members", "{\"remove\":[\"x\"]}"),
        new Route(kv, "POST", above + "/leader", "{\"to\":\"a\"}"),
        new Route(kv, "POST", above + "/repair", "{\"id\":\"x\"}"))),
      Stream.of(new Route(kv, "POST", "/skip", "{\"index\":999}"),
        new Route(web, "PUT", "/flags/a", "{\"on\":true,\"by\":\"ann\"}"))).toList();
    text = List.of(new Route(kv, "PUT", "/echo", MARKUP), new Route(ports.get(2), "PUT", "/values/a", MARKUP));
    bytes = List.of(new Route(kv, "PUT", "/kv/a", MARKUP), new Route(kv, "POST", "/command", "a"),
      new Route(kv, "POST", "/query", "a"));
  }

  private static RaftOptions options(int port, Path folder) {
    return new RaftOptions().setNodeId("a").setHost(HOST).setPort(port).setRequestTimeout(600_000)
      .setDataFolder(folder.resolve("at-" + port).toString());
  }

  @AfterAll
  static void close() {
    VERTX.close().await();
  }

  @TestFactory
  Stream<DynamicTest> aPackedBodyIsRefused() {
    return Stream.of(json, text, bytes).flatMap(List::stream).map(route -> dynamicTest(route.path, () -> {
      String plain = status(send(route, "", route.body));
      assertTrue(plain.matches("20.|409"), plain);
      assertTrue(status(send(route, "Content-Encoding: identity\r\n", route.body)).matches("20.|409"));
      assertEquals("415", status(send(route, "Content-Encoding: gzip\r\n", route.body)));
      assertEquals("415", status(send(route, "Content-Encoding: identity\r\nContent-Encoding: gzip\r\n", route.body)));
      assertEquals("501", status(send(route, "Transfer-Encoding: gzip, chunked\r\n",
        Integer.toHexString(route.body.length()) + "\r\n" + route.body + "\r\n0\r\n\r\n")));
    }));
  }

  @TestFactory
  Stream<DynamicTest> aFieldThatWouldBeMisreadIsRefused() {
    return json.stream().flatMap(route -> Map.of(
      route.body.replaceFirst("\":", "s\":"), "unknown field",
      route.body.replace("}", "," + route.body.substring(1).toUpperCase(Locale.ROOT).replace("TRUE", "true")),
      "did you mean",
      "{\"reason\":\"patching\"}", "unknown field 'reason'",
      route.body.replace("}", "," + route.body.substring(1)), "Duplicate field",
      route.body.replaceFirst(":.*", ":null}"), "is missing",
      route.body.replaceFirst(":.*", ":1.5}"), "has the wrong type",
      "[" + route.body + "]", "the body has the wrong type",
      route.body + route.body, "write the body as in",
      route.body.replace("}", ",\"d" + (char) 0xe9 + "but\":1}"), "UTF-8").entrySet().stream()
      .map(row -> dynamicTest(route.path + " " + row.getKey(), () -> {
        String answer = send(route, "", row.getKey());
        assertTrue(status(answer).equals("400") && answer.contains(row.getValue()), answer);
      })));
  }

  @TestFactory
  Stream<DynamicTest> aFieldOfTheCallerBesideTheKnownOnesChangesNothing() {
    return json.stream().map(route -> dynamicTest(route.path, () -> {
      send(route, "", route.body);
      assertEquals(status(send(route, "", route.body)),
        status(send(route, "", route.body.replace("}", ",\"reason\":{\"why\":null},\"ts\":1}"))));
    }));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    /leader  | {"id":"2"}                                 | unknown field 'id'
    /members | {"remove":["x"],"Force":true}              | did you mean 'force'
    /members | {"remove":["x"],"forced":true}             | did you mean 'force'
    /members | {"force":true,"remvoe":["x"]}              | did you mean 'remove'
    /members | {"add":[{"id":"b","adress":"b:1"}]}        | did you mean 'address'
    /members | {"clusterId":"c","members":[{"id":"a"}]}   | unknown field 'clusterId'
    """)
  void aMisspeltFieldOrABodyWithoutAKnownOneIsRefused(String path, String body, String why) throws IOException {
    for (String above : List.of("", "/page")) {
      String answer = send(new Route(json.get(0).port, "POST", above + path, ""), "", body);
      assertTrue(status(answer).equals("400") && answer.contains(why), answer);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/members", "/page/members"})
  void aMemberCanBePostedAsItIsListed(String path) throws IOException {
    int port = json.get(0).port;
    // this request waits for the election, before which there are no members
    send(json.get(1), "", json.get(1).body);
    String listed = send(new Route(port, "GET", "/members", ""), "", "");
    JsonObject member = new JsonObject(listed.substring(listed.indexOf('{'))).getJsonArray("members").getJsonObject(0);

    String answer = send(new Route(port, "POST", path, ""), "", "{\"add\":[" + member.encode() + "]}");

    assertEquals("200", status(answer), answer);
  }

  @TestFactory
  Stream<DynamicTest> aServerToAddNeedsAnIdAndOneAddress() {
    return Stream.of("{\"id\":\"b\",\"address\":\"b:1\"}", "{\"add\":[{\"id\":\"b\"}]}", "",
      "{\"add\":[{\"id\":\"a\",\"address\":\"b:1\"},{\"id\":\"a\",\"address\":\"b:2\"}]}")
      .map(body -> dynamicTest("body " + body, () -> assertEquals("400", status(send(json.get(0), "", body)))));
  }

  @TestFactory
  Stream<DynamicTest> textInAnotherEncodingIsRefused() {
    return text.stream().map(route -> dynamicTest(route.path, () -> {
      assertEquals("400", status(send(route, "", "caf" + (char) 0xe9)));
      assertEquals("400", status(send(route, "Content-Type: text/plain; charset=\"UTF-16LE\"\r\n", "a\0")));
      assertEquals("200", status(send(route, "Content-Type: text/plain; charset=ISO-8859-1\r\n", "a")));
      assertEquals("200", status(send(route, "", "caf" + (char) 0xc3 + (char) 0xa9)));
    }));
  }

  @ParameterizedTest
  @CsvSource({"PUT, /flags/b/, 400", "DELETE, /flags/b/, 400", "PUT, /flags//b, 400", "GET, /flags/, 200",
    "PUT, /values/b/, 400", "PUT, /values/b?tll=60, 400", "PUT, /values/b?ttl=60&ttl=1, 400",
    "POST, /values/n?ad=5, 400", "POST, /values/n?add=5, 200", "DELETE, /members/x?force=1, 400",
    "POST, /values/n?trace=5, 200", "POST, /values/n?add=5&id=1&add=5, 200",
    "DELETE, /members/x?force=0, 409", "DELETE, /members/x?force=True, 409"})
  void aPathOrParameterThatWouldBeMisreadIsRefused(String method, String path, String status) throws IOException {
    Route like = path.startsWith("/flags") ? json.get(json.size() - 1) : text.get(path.startsWith("/values") ? 1 : 0);
    assertEquals(status, status(send(new Route(like.port, method, path, ""), "", like.body)));
  }

  @TestFactory
  Stream<DynamicTest> noBrowserTakesAnAnswerForAPage() {
    Route flag = json.get(json.size() - 1);
    return Stream.concat(text.stream(), Stream.of(bytes.get(0), new Route(flag.port, flag.method, flag.path,
      flag.body.replace("ann", MARKUP)))).map(route -> dynamicTest(route.path, () -> {
        String put = send(route, "", route.body);
        String answer = put.contains(MARKUP) ? put : send(new Route(route.port, "GET", route.path, ""), "", "");
        assertTrue(answer.contains(MARKUP), answer);
        assertTrue(answer.toLowerCase(Locale.ROOT).matches("(?s).*content-type: (application/(json|octet-stream)"
          + "|text/plain; charset=utf-8.*x-content-type-options: nosniff).*"), answer);
      }));
  }

  private static String status(String answer) {
    return answer.substring(9, 12);
  }

  /** The whole answer. Each character of the body is one byte. */
  private static String send(Route route, String headers, String body) throws IOException {
    try (Socket socket = new Socket(HOST, route.port)) {
      socket.getOutputStream().write((route.method + " " + route.path + " HTTP/1.1\r\nHost: localhost\r\n"
        + "Connection: close\r\nX-Rafty: cluster-page\r\n" + headers
        + (headers.startsWith("Content-Type") ? "" : "Content-Type: application/json\r\n")
        + (headers.startsWith("Transfer") ? "" : "Content-Length: " + body.length() + "\r\n") + "\r\n" + body)
        .getBytes(StandardCharsets.ISO_8859_1));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
      // retry until the server has elected itself
      return status(answer).equals("503") ? send(route, headers, VERTX.timer(50).map(body).await()) : answer;
    }
  }
}
