package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The writes that stay in a leader's state must not make it differ from the other servers. */
class KeptWritesTest {

  record Users(Map<Integer, String> names, @Since(1) Map<String, Integer> byName) {
  }

  /** A key whose comparison can fail. The failure stands for any error, such as a full heap or stack. */
  record Key(int number) implements Comparable<Key> {

    private static boolean failing;

    @Override
    public int compareTo(Key other) {
      if (failing) {
        failing = false;
        throw new OutOfMemoryError("planned");
      }
      return Integer.compare(number, other.number);
    }
  }

  record Journal(Cell<Long> count, List<String> lines, Map<Key, String> notes) {
  }

  @Test
  void aQueryCannotReadAnUnfilledCollectionWhileAWriteIsInFlight() {
    ScriptedService<Users, Void> service = new ScriptedService<>(Service.create("users", Users.class).version(1)
      .migration(1, users -> users.names.entrySet(), (users, user, step) ->
        users.byName.put(user.getValue(), user.getKey())));
    service.run(users -> users.names.put(1, "alice"));
    assertThrows(RejectedException.class, () -> service.read(service.leader, users -> users.byName.get("alice")));

    service.script((users, step) -> users.names.put(2, "bob"));
    assertEquals(Optional.empty(), service.leader.evaluate(new ScriptedService.Run()).rejection());
    service.leader.machine.endBatch();

    assertThrows(RejectedException.class, () -> service.read(service.leader, users -> users.byName.get("alice")));
  }

  @Test
  void anErrorWhileWritesAreMergedLeavesTheStateUnchanged() {
    ScriptedService<Journal, Void> service = ScriptedService.of(Journal.class);
    service.leader.machine.useLimits(new HandlerLimits() {
      @Override
      public long maxWriteBytes() {
        return 100_000;
      }
    });
    service.run(journal -> {
      journal.count.set(0L);
      journal.lines.addAll(List.of("a", "b", "c"));
      journal.notes.put(new Key(0), "note");
    });
    service.attempt((journal, step) -> {
      journal.count.set(1L);
      journal.count.set(2L);
      journal.lines.remove(0);
      journal.notes.put(new Key(1), "note");
      Key.failing = true;
      for (long count = 3; count < 10_000; count++) {
        journal.count.set(count);
      }
    }).refusal().orElseThrow();
    service.assertEverywhere("[a, b, c]", Journal::lines);
  }
}
