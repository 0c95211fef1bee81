package io.rafty.vertx.examples.capabilities;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.ValueCodec;
import io.rafty.vertx.testkit.TestCluster;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The listings of the manual for indexes, routes and types. */
@Tag("full")
class IndexesAndRoutesTest {

  record User(String email, Optional<String> bio) { }

  record Article(long author, String text, List<String> tags, Currency currency) { }

  record Db(Map<Long, User> users, Map<Long, Article> articles) { }

  record Event() { }

  record Fill() implements Command<Void> { }

  record Look(long lastId) implements Query<String> { }

  record Draft(String text) { }

  record Edit(long user, String slug, String text) implements Command<String> { }

  // tag::partial[]
  record UpdateProfile(Optional<Optional<String>> bio) implements Command<Void> { }
  // end::partial[]

  static final class NotFound extends RuntimeException {

    private static final long serialVersionUID = 1;

    String what() {
      return "article";
    }
  }

  // tag::indexes[]
  static final Index<Db, String, Long, User> BY_EMAIL = Index.on("email", Db::users, User::email).unique();
  static final Index<Db, String, Long, Article> BY_TAG = Index.onEach("tag", Db::articles, Article::tags);
  // end::indexes[]

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private static Service<Db, Event> withCodec() {
    return
      // tag::codec[]
      Service.create("shop", Db.class, Event.class,
        ValueCodec.create(Currency.class, Currency::getCurrencyCode, Currency::getInstance));
    // end::codec[]
  }

  private static Service<Db, Event> service() {
    return withCodec().index(BY_EMAIL).index(BY_TAG)
      .command(Fill.class, (db, fill, step) -> {
        db.users.put(1L, new User("ann@example.org", Optional.empty()));
        for (long id = 1; id <= 3; id++) {
          db.articles.put(id, new Article(1, "text " + id, List.of("api", "java"), Currency.getInstance("EUR")));
        }
        return null;
      })
      .command(Edit.class, (db, edit, step) -> {
        if (!edit.slug.equals("first")) {
          throw new NotFound();
        }
        return edit.text + " by " + edit.user;
      })
      .query(Look.class, (db, look, now) -> lookUp(db, look.lastId));
  }

  private static String lookUp(Db db, long lastId) {
    // tag::lookups[]
    Optional<User> user = BY_EMAIL.find(db, "ann@example.org").first();
    List<Article> page = BY_TAG.find(db, "java").descending().after("java", lastId).values().limit(20).toList();
    List<String> tags = BY_TAG.all(db).from("a", true).to("b", false).keys().toList();
    // end::lookups[]
    return user.isPresent() + " " + page.stream().map(Article::text).toList() + " " + tags;
  }

  @Test
  void theIndexesFindAUserAPageAndTags() {
    Service<Db, Event> service = service();
    try (TestCluster cluster = TestCluster.create(1, server -> service.newMachine())) {
      ServiceNode<Event> blog = service.on(cluster.node(cluster.leader()));
      blog.request(new Fill()).await();

      assertEquals("true [text 2, text 1] [api]", blog.read(new Look(3)).await());
    }
  }

  @Test
  void aRouteWrapsItsResultAndWritesItsOwnErrors(@TempDir Path folder) throws IOException {
    Service<Db, Event> service = service();
    // tag::reject[]
    service = service.rejectOn(NotFound.class, e -> new CommandFailedException(404, e.what(), "not found"));
    // end::reject[]
    RaftVerticle raft = RaftVerticle.create(
      new RaftOptions().setNodeId("a").setPort(FreePorts.take(1).get(0)).setDataFolder(folder.toString()),
      service.newMachine());
    vertx.deployVerticle(raft).await();
    RaftNode node = raft.node();
    // tag::errors[]
    ServiceNode<Event> blog = service.on(node).withErrorBody((http, error) ->
      Map.of("errors", Map.of(error.field().isEmpty() ? error.code() : error.field(), List.of(error.reason()))));
    // end::errors[]
    Router router = Router.router(vertx);
    // tag::route[]
    router.put("/articles/:slug").handler(http -> blog.serve(http, () -> {
      long user = authenticate(http);
      IdempotencyKey.scope(http, "user " + user);
      return blog.readBody(http, Draft.class)
        .compose(draft -> blog.request(http, new Edit(user, http.pathParam("slug"), draft.text())))
        .map(article -> Map.of("article", article));
    }));
    // end::route[]
    int port = vertx.createHttpServer().requestHandler(router).listen(0, "localhost").await().actualPort();

    assertEquals("200 {\"article\":\"hi by 7\"}", edit(port, "first"));
    assertEquals("404 {\"errors\":{\"article\":[\"not found\"]}}", edit(port, "second"));
  }

  private static long authenticate(RoutingContext http) {
    return Long.parseLong(http.request().getHeader("User"));
  }

  private String edit(int port, String slug) {
    WebClient client = WebClient.create(vertx);
    HttpResponse<Buffer> response = client.put(port, "localhost", "/articles/" + slug).putHeader("User", "7")
      .sendJsonObject(JsonObject.of("text", "hi")).await();
    client.close();
    return response.statusCode() + " " + response.bodyAsString();
  }
}
