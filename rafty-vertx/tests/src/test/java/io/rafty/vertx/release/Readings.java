package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.release.Warehouse.Stage;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Step;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A service with a backfill, which increments each value. An instance is one deployment, and records the calls of its
 * backfill on all servers. Released data contains the names of these types and fields, so do not rename them.
 */
final class Readings {

  private static final long ENTRIES = 3_000;
  private static final int BACKFILL = 2;

  record State(Map<Long, Long> values) { }

  record Fill() implements Command<Void> { }

  record Contents(Map<Long, Long> values, boolean backfilled) { }

  record Read() implements Query<Contents> { }

  private final Stage stage;
  private final Service<State, Void> service;
  private final Set<Long> visited = ConcurrentHashMap.newKeySet();

  Readings(Stage stage) {
    this.stage = stage;
    Service<State, Void> old = Service.create("readings", State.class, Void.class)
      .command(Fill.class, (state, fill, step) -> {
        LongStream.range(0, ENTRIES).forEach(key -> state.values.put(key, key));
        return null;
      })
      .query(Read.class, (state, read, now) ->
        new Contents(state.values, stage != Stage.OLD && Service.isBackfilled(state.values, BACKFILL)));
    this.service = stage == Stage.OLD ? old : old.backfill(BACKFILL, State::values, this::increment);
  }

  private void increment(State state, Map.Entry<Long, Long> entry, Step<Void> step) {
    visited.add(entry.getKey());
    if (stage == Stage.STUCK && entry.getKey() == ENTRIES - 1) {
      throw new IllegalStateException("a bug in the backfill");
    }
    state.values.put(entry.getKey(), entry.getValue() + 1);
  }

  /** Creates one server of this deployment. */
  RaftVerticle verticle(RaftOptions options) {
    return RaftVerticle.create(options, service.newMachine());
  }

  void fill(StoredCluster cluster) {
    ServiceNode<Void> node = service.on(cluster.node(0, ""));
    until("the version of the service", () -> answer(node::reachedVersion) == service.version());
    answer(() -> node.request(new Fill()));
  }

  void awaitLastEntry() {
    until("the last entry of the backfill", () -> visited.contains(ENTRIES - 1));
  }

  /** Waits for the end of the backfill, which must have changed each entry once, without starting again. */
  void assertBackfillResumes(StoredCluster cluster) {
    Map<Long, Long> expected = LongStream.range(0, ENTRIES).boxed()
      .collect(Collectors.toMap(key -> key, key -> key + 1));
    for (int server = 0; server < cluster.size(); server++) {
      ServiceNode<Void> node = service.on(cluster.node(server, ""));
      until("the end of the backfill", () -> answer(() -> node.read(new Read())).backfilled);
      assertEquals(expected, answer(() -> node.read(new Read())).values, "at server " + (server + 1));
    }
    assertFalse(visited.contains(0L), "the backfill has visited its first entry again");
  }
}
