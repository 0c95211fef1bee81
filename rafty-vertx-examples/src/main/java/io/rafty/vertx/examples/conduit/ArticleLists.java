package io.rafty.vertx.examples.conduit;

import io.rafty.vertx.examples.conduit.Db.Article;
import io.rafty.vertx.service.IndexRange;
import io.rafty.vertx.service.Moment;
import io.rafty.vertx.service.Query;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The queries that list articles, newest first, and their tags. */
final class ArticleLists {

  record Search(long viewer, Optional<String> tag, Optional<String> author, Optional<String> favoritedBy, Paging paging)
    implements Query<Page> { }

  record Feed(long user, Paging paging) implements Query<Page> { }

  record Tags() implements Query<List<String>> { }

  record Paging(long offset, long limit) { }

  record Page(List<Summary> articles, long articlesCount) { }

  /** Lists leave out the body of an article. */
  record Summary(String slug, String title, String description, List<String> tagList, Instant createdAt,
                 Instant updatedAt, boolean favorited, int favoritesCount, Users.Profile author) { }

  private ArticleLists() {
  }

  static Page search(Db db, Search search, Moment now) {
    Optional<Long> author = search.author.map(name -> idOf(db, name));
    Optional<Long> fan = search.favoritedBy.map(name -> idOf(db, name));
    List<IndexRange<?, Long, Article>> ranges = new ArrayList<>();
    author.ifPresent(id -> ranges.add(Db.BY_AUTHOR.find(db, id)));
    fan.ifPresent(id -> ranges.add(Db.BY_FAN.find(db, id)));
    search.tag.ifPresent(tag -> ranges.add(Db.BY_TAG.find(db, tag)));
    if (ranges.isEmpty()) {
      Stream<Article> all = db.articles().descendingMap().values().stream();
      return page(db, search.viewer, search.paging, all, db.articles().size());
    }
    IndexRange<?, Long, Article> range = ranges.get(0).descending();
    if (ranges.size() == 1) {
      return page(db, search.viewer, search.paging, range.values(), range.count());
    }
    // one index finds the candidates, and the other conditions filter them
    List<Article> matches = range.values()
      .filter(article -> fan.map(article.fans()::contains).orElse(true))
      .filter(article -> search.tag.map(article.tags()::contains).orElse(true))
      .toList();
    return page(db, search.viewer, search.paging, matches.stream(), matches.size());
  }

  static Page feed(Db db, Feed feed, Moment now) {
    List<Article> matches = Users.loggedIn(db, feed.user).followed().stream()
      .flatMap(author -> Db.BY_AUTHOR.find(db, author).values())
      .sorted(Comparator.comparingLong(Article::id).reversed())
      .toList();
    return page(db, feed.user, feed.paging, matches.stream(), matches.size());
  }

  static List<String> tags(Db db, Tags tags, Moment now) {
    return Db.BY_TAG.all(db).keys().toList();
  }

  private static long idOf(Db db, String username) {
    return Db.BY_USERNAME.find(db, username).first().map(Db.User::id).orElse(Users.NOBODY);
  }

  private static Page page(Db db, long viewer, Paging paging, Stream<Article> articles, long count) {
    return new Page(articles.skip(paging.offset).limit(paging.limit)
      .map(article -> summary(Articles.view(db, viewer, article))).toList(), count);
  }

  private static Summary summary(Articles.View view) {
    return new Summary(view.slug(), view.title(), view.description(), view.tagList(), view.createdAt(),
      view.updatedAt(), view.favorited(), view.favoritesCount(), view.author());
  }
}
