package io.rafty.vertx.kill;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.IntStream;

/** A process with a state that grows. Its arguments are its id, port, peers and data folder. */
final class GrowingServer {

  record Article(String text, List<String> tags) {
  }

  record Blog(NavigableMap<Long, Article> articles) {
  }

  record Publish(int count) implements Command<Void> {
  }

  record Delete(int count) implements Command<Void> {
  }

  record Count() implements Query<Integer> {
  }

  record First(int count) implements Query<List<Article>> {
  }

  private static final Service<Blog, Void> BLOG = Service.create("blog", Blog.class)
    .query(Count.class, (blog, count, now) -> blog.articles.size())
    .query(First.class, (blog, first, now) -> blog.articles.values().stream().limit(first.count).toList())
    .command(Publish.class, (blog, publish, step) -> {
      IntStream.range(0, publish.count)
        .forEach(each -> blog.articles.put(step.newId(), new Article("x".repeat(1000), List.of("a", "b"))));
      return null;
    })
    .command(Delete.class, (blog, delete, step) -> {
      IntStream.range(0, delete.count).forEach(each -> blog.articles.pollFirstEntry());
      return null;
    });

  private GrowingServer() {
  }

  public static void main(String[] args) {
    JournalServer.endWithStandardInput();
    Vertx.vertx().deployVerticle(RaftVerticle.create(new RaftOptions().setNodeId(args[0]).setHost("127.0.0.1")
      .setPort(Integer.parseInt(args[1])).setPeers(List.of(args[2].split(","))).setDataFolder(args[3]),
      BLOG.newMachine())).await();
  }
}
