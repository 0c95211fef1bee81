package io.rafty.vertx.examples.recipes;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * A list that is read one page at a time, in the order of a map or of an index.
 *
 * <p>The caller passes the {@code next} of one page as the {@code before} of its next query. Unlike an offset, that key
 * finds its place without reading the earlier pages, and no article is skipped or repeated when others are added or
 * deleted meanwhile.
 */
final class PagedList {

  record Publish(String author, String title) implements Command<Long> { }

  record Delete(long id) implements Command<Boolean> { }

  // tag::pages[]
  record Article(long id, String author, String title) { }

  record Blog(NavigableMap<Long, Article> articles) { }

  record Page(List<Article> articles, Optional<Long> next) { }

  record Newest(Optional<Long> before) implements Query<Page> { }

  record NewestOf(String author, Optional<Long> before) implements Query<Page> { }

  static final int PAGE_SIZE = 50;
  static final Index<Blog, String, Long, Article> BY_AUTHOR = Index.on("author", Blog::articles, Article::author);

  static final Service<Blog, Void> BLOG = Service.create("blog", Blog.class)
    .index(BY_AUTHOR)
    .query(Newest.class, (blog, newest, now) -> page(blog.articles()
      .headMap(newest.before().orElse(Long.MAX_VALUE), false).descendingMap().values().iterator()))
    .query(NewestOf.class, (blog, of, now) -> page(BY_AUTHOR.find(blog, of.author())
      .descending().after(of.author(), of.before().orElse(Long.MAX_VALUE)).values().iterator()));

  static Page page(Iterator<Article> older) {
    List<Article> articles = new ArrayList<>();
    while (articles.size() < PAGE_SIZE && older.hasNext()) {
      articles.add(older.next());
    }
    return new Page(articles, older.hasNext() ? Optional.of(articles.get(PAGE_SIZE - 1).id()) : Optional.empty());
  }
  // end::pages[]

  static final Service<Blog, Void> WITH_COMMANDS = BLOG
    .command(Publish.class, (blog, publish, step) -> {
      long id = step.newId();
      blog.articles().put(id, new Article(id, publish.author(), publish.title()));
      return id;
    })
    .command(Delete.class, (blog, delete, step) -> blog.articles().remove(delete.id()) != null);

  private PagedList() {
  }
}
