package io.rafty.vertx.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The test kit calls the function of a backfill a second time for each entry. It also calls the function for the
 * entries that handlers write.
 */
class BackfillCheckTest {

  record Links(Map<Long, String> urls) {
  }

  record Add(String url) implements Command<Void> {
  }

  record First() implements Query<String> {
  }

  private static final Service<Links, Void> OLD = Service.create("links", Links.class)
    .command(Add.class, (links, add, step) -> {
      links.urls.put(step.newId(), add.url);
      return null;
    })
    .query(First.class, (links, first, now) -> links.urls.get(1L));

  /** Returns the stored value after an upgrade to a backfill with that function. */
  private static String backfill(TestOptions options, UnaryOperator<String> function) {
    Service<Links, Void> next =
      OLD.backfill(1, Links::urls, (links, entry, step) -> entry.setValue(function.apply(entry.getValue())));
    try (TestCluster cluster = TestCluster.create(options.setServers(1), server -> OLD.newMachine())) {
      OLD.on(cluster.node("s1")).request(new Add("example.org")).await();
      cluster.upgrade("s1", server -> next.newMachine());
      cluster.advance(Duration.ofSeconds(2));
      return next.on(cluster.node("s1")).read(new First()).await();
    }
  }

  @Test
  void aFunctionThatChangesAFilledEntryFailsTheTest() {
    String message = assertThrows(StateMachineError.class,
      () -> backfill(new TestOptions(), url -> "https://" + url)).getMessage();
    assertTrue(message.contains("the backfill to version 1 changes Links.urls when it visits an entry a second time"),
      message);
  }

  @Test
  @Tag("full")
  void aFunctionThatLeavesFilledEntriesAlonePasses() {
    assertEquals("https://example.org",
      backfill(new TestOptions(), url -> url.startsWith("https://") ? url : "https://" + url));
  }

  @Test
  @Tag("full")
  void aHandlerThatOmitsTheNewValueFailsTheTest() {
    Service<Links, Void> next = OLD.backfill(1, Links::urls,
      (links, entry, step) -> entry.setValue(entry.getValue().strip()));
    String message = assertThrows(StateMachineError.class, () -> {
      try (TestCluster cluster = TestCluster.create(1, server -> next.newMachine())) {
        next.on(cluster.node("s1")).request(new Add(" example.org")).await();
      }
    }).getMessage();
    assertTrue(message.contains("the handler of Add has written an entry that the backfill to version 1 does not treat"
      + " as filled: its function changes Links.urls"), message);
  }

  @Test
  @Tag("full")
  void theCheckCanBeTurnedOff() {
    assertEquals("https://example.org",
      backfill(new TestOptions().setReportLikelyMistakes(false), url -> "https://" + url));
  }
}
