package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.OverloadCause;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The first write to a new field logs the whole state record, which includes the collections of a migration. */
class NewFieldsDuringMigrationTest {

  record State(List<String> source, @Since(1) List<List<String>> unrelated, @Since(2) List<String> target) {
  }

  private final ScriptedService<State, Void> service = new ScriptedService<>(Service.create("lists", State.class)
    .migration(2, State::source, (state, element, step) -> state.target.add(element)));

  @BeforeEach
  void lockTheSource() {
    service.run(state -> state.source.addAll(List.of("a", "b")));
    service.reach(2);
  }

  @Test
  void theFirstWriteToAnUnlockedFieldDoesNotWaitForTheMigration() {
    service.run(state -> state.unrelated.add(List.of("x")));
    service.follower.apply(service.leader.commitBackground(1));
    service.assertEverywhere("[a, b] [[x]] [a, b]", state -> state.source + " " + state.unrelated + " " + state.target);
  }

  @Test
  void aCopyOfALockedCollectionWaitsForTheMigration() {
    service.script((state, step) -> state.unrelated.add(state.source));
    assertEquals(OverloadCause.MIGRATION,
      service.leader.evaluate(new ScriptedService.Run()).rejection().orElseThrow().overloadCause());
  }
}
