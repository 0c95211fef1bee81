package io.rafty.vertx.examples.conduit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.examples.conduit.Db.PasswordHash;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The transactions in a simulated cluster, which needs no ports and no waiting. */
@Tag("full")
class BlogTest {

  private static final PasswordHash HASH = new PasswordHash(1, "salt", "digest");
  private static final ArticleLists.Paging ALL = new ArticleLists.Paging(0, 100);

  private final TestCluster cluster = TestCluster.create(3, server -> Blog.SERVICE.newMachine());
  private final ServiceNode<Void> blog = Blog.SERVICE.on(cluster.node(cluster.followers().get(0)));
  private final long ann = register("ann");
  private final long bob = register("bob");

  @AfterEach
  void close() {
    cluster.close();
  }

  private long register(String name) {
    return blog.request(new Users.Register(name, name + "@example.org", HASH)).await().id();
  }

  private String publish(long author, String title, String... tags) {
    return blog.request(new Articles.Publish(author, title, "description", "body", List.of(tags))).await().slug();
  }

  /** Searches for articles. An empty argument does not filter the result. */
  private String search(String tag, String author, String fan, ArticleLists.Paging paging) {
    return titles(new ArticleLists.Search(Users.NOBODY, given(tag), given(author), given(fan), paging));
  }

  private static Optional<String> given(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  private String titles(Query<ArticleLists.Page> query) {
    ArticleLists.Page page = blog.read(query).await();
    return page.articles().stream().map(ArticleLists.Summary::title).toList() + " of " + page.articlesCount();
  }

  @Test
  void aSearchCombinesItsConditionsAndListsTheNewestFirst() {
    String first = publish(ann, "1", "java", "raft");
    publish(ann, "2", "raft");
    String third = publish(bob, "3", "java");
    List.of(first, third).forEach(slug -> blog.request(new Articles.Favorite(bob, slug, true)).await());
    blog.request(new Users.Follow(bob, "ann", true)).await();

    assertEquals("[2] of 3", search("", "", "", new ArticleLists.Paging(1, 1)));
    assertEquals("[3] of 2", search("java", "", "", new ArticleLists.Paging(0, 1)));
    assertEquals("[1] of 1", search("java", "ann", "", ALL));
    assertEquals("[1] of 1", search("", "ann", "bob", ALL));
    assertEquals("[1] of 1", search("raft", "", "bob", ALL));
    assertEquals("[] of 0", search("", "nobody", "", ALL));
    assertEquals("[2, 1] of 2", titles(new ArticleLists.Feed(bob, ALL)));
  }

  @Test
  void aUsernameStaysTakenAfterTheLeaderCrashes() {
    cluster.crash(cluster.leader());
    cluster.advance(Duration.ofSeconds(10));

    CommandFailedException taken = assertThrows(CommandFailedException.class,
      () -> blog.request(new Users.Register("ann", "other@example.org", HASH)).await());
    assertEquals(Index.DUPLICATE + "username", taken.code());
  }

  @Test
  void deletingAUserDeletesEverythingThatRefersToThem() {
    publish(ann, "by ann", "raft");
    String kept = publish(bob, "by bob", "java");
    blog.request(new Articles.Favorite(ann, kept, true)).await();
    List.of(ann, bob, ann).forEach(user -> blog.request(new Comments.AddComment(user, kept, "by " + user)).await());
    blog.request(new Users.Follow(bob, "ann", true)).await();

    blog.request(new Users.DeleteUser(ann)).await();

    assertEquals(List.of("java"), blog.read(new ArticleLists.Tags()).await());
    assertEquals(0, blog.read(new Articles.GetArticle(bob, kept)).await().favoritesCount());
    assertEquals(List.of("by " + bob),
      blog.read(new Comments.GetComments(bob, kept)).await().stream().map(Comments.View::body).toList());
    assertEquals(401, assertThrows(CommandFailedException.class, () -> publish(ann, "too late")).status());
    assertNotEquals(ann, register("ann"));
  }
}
