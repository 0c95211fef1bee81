package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.http.HttpWorld.Answer;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a web page can do to a server that its browser reaches. */
class BrowserGateTest {

  private static final String FORM = "application/x-www-form-urlencoded";

  private final HttpWorld world = new HttpWorld();
  private final StubNode node = new StubNode();
  private final HttpServer server = world.serve(node);

  @AfterEach
  void close() {
    world.close();
  }

  private int status(HttpServer of, HttpMethod method, String path, Map<String, String> headers) {
    return world.request(of, method, path, request -> {
      headers.forEach(request::putHeader);
      request.end(method == HttpMethod.GET ? Buffer.buffer() : Buffer.buffer("{}"));
    }).status();
  }

  private String own() {
    return "http://" + HttpWorld.address(server.actualPort());
  }

  @Test
  void aPageOfAnotherSiteCannotChangeAnything() {
    List<Map<String, String>> sent = List.of(Map.of("Origin", "https://evil.example", "Content-Type", "text/plain"),
      Map.of("Origin", "null", "Content-Type", "application/x-www-form-urlencoded"),
      Map.of("Sec-Fetch-Site", "cross-site", "Content-Type", "application/json"),
      Map.of("Sec-Fetch-Site", "same-site", "Origin", own(), "Content-Type", "application/json"));
    for (Map<String, String> headers : sent) {
      for (String path : List.of("/command", "/query", "/members", "/leader", "/skip", "/snapshot")) {
        assertEquals(403, status(server, HttpMethod.POST, path, headers), path + " " + headers);
      }
      assertEquals(403, status(server, HttpMethod.DELETE, "/members/b", headers));
    }
    assertEquals(0, node.calls.get(), "nothing has reached the node");
  }

  @Test
  void pagesOfThisServerAndOtherClientsMaySendCommands() {
    for (Map<String, String> headers : List.of(Map.<String, String>of(), Map.of("Origin", own()),
      Map.of("Sec-Fetch-Site", "same-origin", "Origin", "https://in.front.example"))) {
      assertEquals(200, status(server, HttpMethod.POST, "/command", headers), headers::toString);
    }
  }

  /** A form of another site can send text, and a script can omit the content type. */
  @Test
  void requestsOfOperatorsNeedTheContentTypeOfJson() {
    for (String type : List.of("", "text/plain", "multipart/form-data", FORM)) {
      for (String path : type.equals(FORM) ? List.of("/skip", "/snapshot")
        : List.of("/members", "/leader", "/skip", "/snapshot")) {
        Answer answer = world.post(server, path, type, Buffer.buffer("{\"to\":\"b\"}"));
        assertEquals(415, answer.status(), type + " " + answer.body());
      }
    }
    assertEquals(0, node.calls.get(), "nothing has reached the node");
  }

  @Test
  void curlMayDeclareItsJsonAsAFormToMoveTheLeaderAndChangeTheMembers() {
    Answer led = form("/leader", "{\"to\": \"b\"}", Map.of("User-Agent", "curl/8.5.0", "Accept", "*/*"));
    assertEquals("200 {\"leader\":\"b\"}", led.status() + " " + led.body());

    Answer changed = form("/members", "{\"remove\": [\"b\"]}", Map.of());
    assertEquals(200, changed.status(), changed.body()::toString);

    assertEquals(400, form("/leader", "to=b", Map.of()).status(), "the fields of a real form are not JSON");
    assertEquals(2, node.calls.get());
  }

  @Test
  void aFormIsRefusedWithAnyMarkOfABrowser() {
    Map<String, String> marks = Map.of("Origin", own(), "Sec-Fetch-Site", "same-origin", "sec-fetch-mode", "navigate",
      "Sec-CH-UA-Mobile", "?0", "Referer", "https://evil.example/", "Cookie", "session=1", "Accept-Language", "en",
      "Upgrade-Insecure-Requests", "1", "User-Agent", "Mozilla/5.0 (X11; Linux x86_64; rv:60.0) Firefox/60.0");
    marks.forEach((name, value) -> {
      assertEquals(415, form("/leader", "{\"to\": \"b\"}", Map.of(name, value)).status(), name);
      assertEquals(415, form("/members", "{\"remove\": [\"b\"]}", Map.of(name, value)).status(), name);
    });
    assertEquals(0, node.calls.get(), "nothing has reached the node");
  }

  private Answer form(String path, String body, Map<String, String> headers) {
    return world.request(server, HttpMethod.POST, path, request -> {
      headers.forEach(request::putHeader);
      request.putHeader("Content-Type", FORM).end(body);
    });
  }

  /** DNS rebinding: a site gives its name the address of this machine, and its page passes for one of this server. */
  @Test
  void onTheLoopbackAServerAnswersOnlyToItsOwnHostNames() {
    RaftOptions options = new RaftOptions().setAddress("raft1.example.com:80");
    options.getSecurity().setHostNames(List.of("shop.example.com"));
    Router router = Router.router(world.vertx);
    router.route().handler(BrowserGate.hosts(options)).handler(context -> context.end("state"));
    HttpServer guarded = world.serve(router);
    for (String known : List.of("localhost:1", "127.0.0.1:1", "[::1]:1", "raft1.example.com:80", "SHOP.example.com",
      "rafty", "rafty-0.rafty.default.svc:80", "rafty-0.rafty.default.svc.cluster.local")) {
      assertEquals(200, status(guarded, HttpMethod.GET, "/backup", Map.of("Host", known)), known);
    }
    for (String foreign : List.of("evil.example", "evil.example:80", "localhost.evil.example",
      "127.0.0.1.evil.example")) {
      assertEquals(403, status(guarded, HttpMethod.GET, "/backup", Map.of("Host", foreign)), foreign);
    }
  }
}
