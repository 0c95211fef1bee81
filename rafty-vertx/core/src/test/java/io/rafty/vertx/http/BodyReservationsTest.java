package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A router keeps the bodies of exactly those requests that Vert.x passes to a route of {@link Routes#withBody}. */
class BodyReservationsTest {

  private static final String HOST = "127.0.0.1";
  private static final List<String> ROUTES = List.of("/a", "/a.b/c", "/kv/:key", "/p/:first/x/:second", "/slash/",
    "/rest/*", "/v:version", "/file/:name.json");
  private static final List<String> READ = List.of("/a", "/a/", "//a", "/b/../a", "/%61", "/a?q=/b", "/a.b/c", "/kv/k",
    "/kv/k/", "/kv/a%2Fb", "/p/1/x/2", "/slash/", "/rest/a/b", "/v1", "/file/a.json");
  private static final List<String> LEFT_ALONE = List.of("/", "/A", "/ab", "/a/b", "/axb/c", "/kv", "/kv/", "/kv/k/l",
    "/p/1/x", "/p/1/y/2", "/slash", "/file/a.xml");

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient client = vertx.createHttpClient();
  private final Router root = Router.router(vertx);
  private int port;

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  @Tag("full")
  void onlyTheRequestsOfTheseRoutesArePausedBelowEveryKindOfMountPoint() {
    Router nested = Router.router(vertx);
    nested.route("/inner/*").subRouter(withRoutes(Router.router(vertx)));
    root.route("/outer/:tenant/*").subRouter(nested);
    root.route("/sub/*").subRouter(withRoutes(Router.router(vertx)));
    root.route("/tenant/:tenant/*").subRouter(withRoutes(Router.router(vertx)));
    withRoutes(root);
    listen();
    for (String prefix : List.of("", "/sub", "/tenant/t", "/outer/t/inner")) {
      READ.forEach(path -> assertEquals("200 read whole", send(HttpMethod.POST, prefix + path), prefix + path));
      LEFT_ALONE.forEach(path -> assertEquals("200 not paused", send(HttpMethod.POST, prefix + path), prefix + path));
      assertEquals("200 not paused", send(HttpMethod.PUT, prefix + "/a"));
    }
  }

  @Test
  void anInvalidEscapeIsTheMistakeOfTheCaller() {
    Routes.withBody(root, HttpMethod.POST, "/kv/:key").handler(RoutingContext::end);
    root.errorHandler(400, context -> context.response().setStatusCode(400).end());
    listen();
    assertEquals("400 ", send(HttpMethod.POST, "/kv/%zz"));
  }

  @Test
  void anInvalidEscapeIsRejectedAheadOfAHandlerThatReadsThePath() {
    serveKeysBehind(context -> context.put("path", context.normalizedPath()).next());
    assertEquals("400 ", send(HttpMethod.PUT, "/kv/100%"));
  }

  @Test
  void anInvalidQueryIsRejectedAheadOfAHandlerThatReadsAParameter() {
    serveKeysBehind(context -> context.put("token", context.request().getParam("token", "")).next());
    assertEquals("400 ", send(HttpMethod.PUT, "/kv/k?token=%zz"));
  }

  @Test
  void aHandlerWithoutAPathSeesTheParametersOfARouteWithABody() {
    serveKeysBehind(context -> {
      if ("locked".equals(context.pathParam("key"))) {
        context.response().setStatusCode(403).end();
      } else {
        context.next();
      }
    });
    assertEquals("403 ", send(HttpMethod.PUT, "/kv/locked"));
  }

  /** Vert.x is the reference: requests with PUT pass ordinary routes with the same paths ahead of the handler. */
  @Test
  void aHandlerWithoutAPathSeesWhatOrdinaryRoutesWouldShowIt() {
    Router nested = Router.router(vertx);
    root.route("/tenant/:tenant/*").subRouter(nested);
    List<String> paths = List.of("/kv/:key", "/:kind/:name", "/p/:first/x/:second");
    for (Router router : List.of(nested, root)) {
      paths.forEach(path -> router.put(path).handler(RoutingContext::next));
      router.route().handler(context -> context.end(new TreeMap<>(context.pathParams()) + " "
        + context.request().params().entries()));
      paths.forEach(path -> Routes.withBody(router, HttpMethod.POST, path));
      router.errorHandler(400, context -> context.response().setStatusCode(400).end());
    }
    listen();
    for (String prefix : List.of("/kv/", "/p/1/x/", "/tenant/t/kv/", "/tenant/t/p/1/x/")) {
      for (String rest : List.of("k", "k/", "a/../k", "%6B", "a%2Fb", "a+b", "a+%20b", "%2541", "%C3%A9", "%FF", "é",
        "é%20", "k;v=1", "k?key=other", "k?q=%zz", "100%", "%+1", "%-0", "", "k/l")) {
        assertEquals(send(HttpMethod.PUT, prefix + rest), send(HttpMethod.POST, prefix + rest), prefix + rest);
      }
    }
  }

  @Test
  void allPlainPathsShareOneRouteWhichEndsWhenTheRouterIsCleared() {
    List.of("/a", "/b", "/c/:id").forEach(path -> Routes.withBody(root, HttpMethod.POST, path));
    assertEquals(4, root.getRoutes().size());
    Routes.withBody(root.clear(), HttpMethod.POST, "/d");
    assertTrue(Routes.keepsBody(root, HttpMethod.POST, "/d"));
    assertFalse(Routes.keepsBody(root, HttpMethod.POST, "/a"));
  }

  /** Adds an asynchronous handler, then the routes with bodies, and then a route for all other requests. */
  private Router withRoutes(Router router) {
    router.route().handler(context -> vertx.timer(1).onComplete(due -> context.next()));
    ROUTES.forEach(path -> Routes.withBody(router, HttpMethod.POST, path)
      .handler(context -> Bodies.read(context, 100, body -> context.end("read " + body))));
    // the end of a paused request never arrives, so such a request fails the test by its timeout
    router.route().handler(context -> (context.request().isEnded() ? Future.succeededFuture() : context.request().end())
      .onSuccess(ended -> context.end("not paused")));
    return router;
  }

  private void serveKeysBehind(Handler<RoutingContext> guard) {
    root.route().handler(guard);
    Routes.withBody(root, HttpMethod.PUT, "/kv/:key").handler(RoutingContext::end);
    root.errorHandler(400, context -> context.response().setStatusCode(400).end());
    listen();
  }

  private void listen() {
    port = vertx.createHttpServer().requestHandler(root).listen(0, HOST).await().actualPort();
  }

  private String send(HttpMethod method, String uri) {
    return Future.<String>future(response -> vertx.runOnContext(start -> client.request(method, port, HOST, uri)
      .compose(request -> request.send("whole"))
      .compose(head -> head.body().map(body -> head.statusCode() + " " + body)).onComplete(response))).await();
  }
}
