package io.rafty.vertx.examples.capabilities;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.testkit.StateMachineCheck;
import io.rafty.vertx.testkit.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The second version of a service, with a new field and a new command, as the manual shows it. */
class UpgradeTest {

  static final class Old {

    record Board(Map<Long, Post> posts) { }

    record Post(String text) implements Command<Long> { }

    static final Service<Board, Post> BOARD = Service.create("board", Board.class, Post.class)
      .command(Post.class, Old::post);

    private Old() {
    }

    static long post(Board board, Post post, Step<Post> step) {
      long id = step.newId();
      board.posts().put(id, post);
      step.emit(post);
      return id;
    }
  }

  record Board(Map<Long, Post> posts) { }

  // tag::field[]
  record Post(String text, @Since(1) Optional<String> author) implements Command<Long> { }
  // end::field[]

  // tag::command[]
  @Since(1)
  record Delete(long id) implements Command<Boolean> { }
  // end::command[]

  record All() implements Query<List<Post>> { }

  private static final Service<Board, Post> BOARD = Service.create("board", Board.class, Post.class)
    .command(Post.class, (board, post, step) -> {
      long id = step.newId();
      board.posts().put(id, post);
      step.emit(post);
      return id;
    })
    .command(Delete.class, (board, delete, step) -> board.posts().remove(delete.id()) != null)
    .query(All.class, (board, all, now) -> List.copyOf(board.posts().values()));

  private static final Post PLAIN = new Post("hello", Optional.empty());
  private static final Post SIGNED = new Post("hello", Optional.of("Ann"));

  @Test
  void allServersAgreeWhateverFailsDuringTheUpgrade() {
    // tag::check[]
    StateMachineCheck.create(server -> Old.BOARD.newMachine()).upgradeTo(server -> BOARD.newMachine())
      .commands(BOARD.commands(), random -> new Post("hello", Optional.empty()))
      .commands(BOARD.commands(), random -> new Post("hello", Optional.of("author" + random.nextInt(5))))
      .commands(BOARD.commands(), random -> new Delete(random.nextInt(100)))
      .seeds(3).run();
    // end::check[]
  }

  @Test
  @Tag("full")
  void whatIsNewTakesEffectWithTheLastServer() {
    try (TestCluster cluster = TestCluster.create(3, server -> Old.BOARD.newMachine())) {
      for (String id : cluster.servers()) {
        ServiceNode<Post> board = BOARD.on(cluster.node(id));
        for (Command<?> early : List.of(SIGNED, new Delete(board.request(PLAIN).await()))) {
          assertEquals(Service.UNKNOWN_COMMAND,
            assertThrows(CommandFailedException.class, () -> board.request(early).await()).code());
        }
        cluster.upgrade(id, server -> BOARD.newMachine());
        cluster.node(id).transferLeadership(id);
      }
      cluster.crash("s1");
      ServiceNode<Post> board = BOARD.on(cluster.node("s2"));
      board.request(SIGNED).await();
      assertTrue(board.request(new Delete(board.request(SIGNED).await())).await());

      assertEquals(List.of(PLAIN, PLAIN, PLAIN, SIGNED), board.read(new All()).await());
      cluster.restart("s1");
      cluster.assertSameState();
    }
  }
}
