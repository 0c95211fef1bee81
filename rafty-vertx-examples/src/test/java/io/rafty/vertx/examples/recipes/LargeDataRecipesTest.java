package io.rafty.vertx.examples.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.examples.recipes.BulkImport.Db;
import io.rafty.vertx.examples.recipes.BulkImport.ImportedLines;
import io.rafty.vertx.examples.recipes.BulkImport.User;
import io.rafty.vertx.examples.recipes.PagedList.Article;
import io.rafty.vertx.examples.recipes.PagedList.Page;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.testkit.TestCluster;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recipes for a paged list and for a bulk import. */
@Tag("full")
class LargeDataRecipesTest {

  record AllUsers() implements Query<List<User>> { }

  private static final Service<Db, Void> USERS =
    BulkImport.USERS.query(AllUsers.class, (db, all, now) -> List.copyOf(db.users().values()));

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void closeVertx() {
    vertx.close().await();
  }

  /** Reads all pages. After each page, it deletes the article at which the next page continues, and adds another. */
  private static List<Long> readWhileChanging(ServiceNode<Void> blog, Function<Optional<Long>, Query<Page>> query) {
    List<Long> ids = new ArrayList<>();
    Optional<Long> before = Optional.empty();
    do {
      Page page = blog.read(query.apply(before)).await();
      page.articles().stream().map(Article::id).forEach(ids::add);
      before = page.next();
      before.ifPresent(id -> blog.request(new PagedList.Delete(id)).await());
      blog.request(new PagedList.Publish("ann", "new")).await();
    } while (before.isPresent());
    return ids;
  }

  private static ServiceNode<Void> blogWithArticles(TestCluster cluster, int articles) {
    ServiceNode<Void> blog = PagedList.WITH_COMMANDS.on(cluster.node("s1"));
    IntStream.rangeClosed(1, articles)
      .forEach(id -> blog.request(new PagedList.Publish(id % 2 == 0 ? "ann" : "bob", "old")).await());
    return blog;
  }

  @Test
  void thePagesOfAMapNeitherSkipNorRepeatAnArticle() {
    try (TestCluster cluster = TestCluster.create(1, server -> PagedList.WITH_COMMANDS.newMachine())) {
      assertEquals(LongStream.iterate(120, id -> id > 0, id -> id - 1).boxed().toList(),
        readWhileChanging(blogWithArticles(cluster, 120), PagedList.Newest::new));
    }
  }

  @Test
  void thePagesOfAnIndexNeitherSkipNorRepeatAnArticle() {
    try (TestCluster cluster = TestCluster.create(1, server -> PagedList.WITH_COMMANDS.newMachine())) {
      ServiceNode<Void> blog = blogWithArticles(cluster, 200);
      assertEquals(LongStream.iterate(200, id -> id > 0, id -> id - 2).boxed().toList(),
        readWhileChanging(blog, before -> new PagedList.NewestOf("ann", before)));
      assertEquals(new Page(List.of(), Optional.empty()),
        blog.read(new PagedList.NewestOf("eve", Optional.empty())).await());
    }
  }

  private static List<User> users(int count) {
    return IntStream.range(0, count).mapToObj(n -> new User(n + "@example.org", "User " + n)).toList();
  }

  private static List<String> lines(List<User> users) {
    return users.stream().map(user -> JsonObject.of("email", user.email(), "name", user.name()).encode()).toList();
  }

  /** Rejects the first command, and loses the result of the third command. */
  private static ReplicatedMachine unreliable(ReplicatedMachine node) {
    AtomicInteger commands = new AtomicInteger();
    return (ReplicatedMachine) Proxy.newProxyInstance(ReplicatedMachine.class.getClassLoader(),
      new Class<?>[] {ReplicatedMachine.class}, (proxy, method, arguments) ->
        switch (method.getName().equals("request") ? commands.incrementAndGet() : 0) {
          case 1 -> Future.failedFuture(RejectedException.overloaded(OverloadCause.LOAD, "too many requests"));
          case 3 -> {
            node.request((Buffer) arguments[0]).await();
            yield Future.failedFuture(new UnknownOutcomeException("the leader has changed"));
          }
          default -> method.invoke(node, arguments);
        });
  }

  @Test
  void anImportOutlastsAnOverloadAndALostResult(@TempDir Path folder) throws Exception {
    List<User> expected = users(2500);
    Path file = Files.write(folder.resolve("users.jsonl"), lines(expected));
    try (TestCluster cluster = TestCluster.create(1, server -> USERS.newMachine())) {
      BulkImport.importFile(vertx, USERS.on(unreliable(cluster.node("s1"))), "old", file);
      assertEquals(expected, USERS.on(cluster.node("s1")).read(new AllUsers()).await());
    }
  }

  @Test
  void anImportResumesOnAnotherServerAndStoresEachLineOnce(@TempDir Path folder) throws Exception {
    List<User> expected = users(3500);
    List<String> lines = lines(expected);
    List<String> broken = new ArrayList<>(lines);
    broken.set(2500, "{");
    Path file = Files.write(folder.resolve("users.jsonl"), broken);

    try (TestCluster cluster = TestCluster.create(3, server -> USERS.newMachine())) {
      String first = cluster.leader();
      ServiceNode<Void> users = USERS.on(cluster.node(cluster.followers().get(0)));
      assertThrows(DecodeException.class,
        () -> BulkImport.importFile(vertx, USERS.on(cluster.node(first)), "old", file));
      cluster.crash(first);
      assertEquals(2000, users.read(new ImportedLines("old")).await());

      Files.write(file, lines);
      BulkImport.importFile(vertx, users, "old", file);
      BulkImport.importFile(vertx, users, "old", file);
      CommandFailedException late = assertThrows(CommandFailedException.class,
        () -> users.request(new BulkImport.Import("old", 2000, expected.subList(2000, 3000))).await());

      assertEquals("IMPORT_MOVED", late.code());
      assertEquals(expected, users.read(new AllUsers()).await());
    }
  }
}
