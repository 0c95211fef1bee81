package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.service.internal.loop.ServiceSummary;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a server makes of code that has removed something, also if an earlier release has recorded less about it. */
class RemovalsTest {

  record Add(String name) implements Command<Void> {
  }

  interface Before {
    enum Plan { BASIC, LEGACY }

    record Name(String text) {
    }

    record User(Plan plan, Optional<String> street, List<String> tags) {
    }

    record Crm(Map<String, String> leads, Set<String> sources) {
    }

    record Db(Map<Name, User> users, Crm crm) {
    }
  }

  interface After {
    enum Plan { BASIC }

    @Removed({"street", "tags"})
    record User(Plan plan) {
    }

    @Removed("crm")
    record Db(Map<Before.Name, User> users) {
    }
  }

  interface LowerCase {
    record Name(String text) {
      public Name {
        text = text.toLowerCase(Locale.ROOT);
      }
    }

    record Db(Map<Name, Before.User> users, Before.Crm crm) {
    }
  }

  interface Reused {
    record User(Before.Plan plan, @Since(2) Optional<Long> street, List<String> tags) {
    }

    record Db(Map<Before.Name, User> users, Before.Crm crm) {
    }
  }

  private static final Service<Before.Db, Void> BEFORE = Service.create("users", Before.Db.class)
    .command(Add.class, (db, add, step) -> {
      db.users.put(new Before.Name(add.name), new Before.User(Before.Plan.BASIC,
        Optional.of("Main Street").filter(any -> add.name.equals("ann")), List.of("new", "small")));
      db.crm.leads.put(add.name, "web");
      return null;
    });
  private static final Service<After.Db, Void> AFTER = Service.create("users", After.Db.class);

  private static Replica<Before.Db> filled(Service<Before.Db, Void> code) {
    Replica<Before.Db> replica = new Replica<>(code);
    Stream.of("ann", "Ann", "bob").forEach(name -> replica.request(new Add(name)));
    return replica;
  }

  private static Buffer snapshot(boolean hasSchema) {
    Replica<Before.Db> old = filled(BEFORE);
    if (hasSchema) {
      old.machine.applyUpgradeRecord(old.schemaWithoutFacts());
    }
    return old.snapshot();
  }

  private static <S> String verdict(Service<S, Void> code, Buffer snapshot) {
    Replica<S> replica = new Replica<>(code).restore(snapshot);
    replica.machine.caughtUp();
    return replica.machine.incompatibility().map(Throwable::getMessage).orElse("");
  }

  private static void assertContains(String text, String... parts) {
    assertTrue(Stream.of(parts).allMatch(text::contains), text);
  }

  @Test
  void theSummaryCountsTheDroppedValuesAndNamesWhatTheCodeLacks() {
    assertEquals(new ServiceSummary.Removals(
        Map.of("User.street", 1L, "User.tags", 6L, "Db.crm", 0L, "Db.crm.leads", 3L, "Db.crm.sources", 0L),
        List.of("LEGACY in User.plan", "User.street", "User.tags", "Db.crm")),
      new Replica<>(AFTER.version(1)).restore(snapshot(true)).machine.summary().removals());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dataWithoutFactsIsProtectedToo(boolean hasSchema) {
    assertEquals("", verdict(AFTER.version(1), snapshot(hasSchema)));
    assertContains(verdict(AFTER.version(3), snapshot(hasSchema)), "Add .requiresVersion(2)");
    assertContains(verdict(AFTER.requiresVersion(1), snapshot(hasSchema)), "Run an earlier release first");
  }

  @Test
  void thePositionsShowTheMigrationsOfDataWithoutASchema() {
    Replica<Before.Db> old = filled(BEFORE.migration(1, db -> db.users.keySet(), (db, name, step) -> { }));
    old.machine.versionReached(1);
    old.commitBackground(0);
    assertContains(verdict(AFTER.requiresVersion(1), old.snapshot()), "in version 1 has not finished");
    old.commitBackground(Integer.MAX_VALUE);
    assertContains(verdict(AFTER.version(2), old.snapshot()), "add .requiresVersion(1)");
    assertEquals("", verdict(AFTER.version(2).requiresVersion(1), old.snapshot()));
  }

  @Test
  void aSnapshotWithoutACommandMeetsEveryRequirement() {
    assertEquals("", verdict(AFTER.requiresVersion(4), new Replica<>(BEFORE).snapshot()));
    assertThrows(IllegalArgumentException.class, () -> AFTER.requiresVersion(-1));
  }

  @Test
  void keysThatCollideMayHaveBeenDeletedSince() {
    assertContains(verdict(Service.create("users", LowerCase.Db.class), snapshot(true)), "would be merged",
      "run 'rafty snapshot'");
  }

  @Test
  void theNameOfARemovedFieldMayStillBeInOlderData() {
    Replica<Reused.Db> replica = new Replica<>(Service.create("users", Reused.Db.class));
    assertContains(String.valueOf(replica.machine.restore(1, ChunkSource.of(snapshot(true))).cause()),
      "data of version 0 has that name", "run 'rafty snapshot'");
  }
}
