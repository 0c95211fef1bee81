package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Golden;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.service.internal.loop.TransactionalMachine;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The recorded schema, the origins of events and the position within an element, in entries and snapshots. */
class SchemaFormatTest {

  enum Size { SMALL, @Since(1) LARGE }

  sealed interface Payment {
  }

  record Card(Optional<String> owner, int digits, byte[] token, JsonObject details) implements Payment {
  }

  record Shop(Map<String, Set<Long>> orders, Deque<Payment> payments, Cell<Optional<Size>> size,
              @Since(1) List<Long> migrated) {
  }

  record Order() implements Command<Void> {
  }

  private static final Service<Shop, String> SHOP = Service.create("shop", Shop.class, String.class)
    .command(Order.class, (shop, order, step) -> {
      shop.orders.put("ann", Set.of(1L, 2L, 3L));
      step.emit("ordered");
      return null;
    })
    .consumer("mail", (event, key) -> Future.succeededFuture())
    .migration(1, shop -> shop.orders.values(), ids -> ids, (shop, ids, id, step) -> shop.migrated.add(id));

  private static SessionMachine started() {
    SessionMachine machine = SessionMachine.of(StateMachines.of(SHOP.newMachine()));
    machine.lastApplied();
    return machine;
  }

  private static Buffer ofEarlierRelease(Buffer entry) {
    JsonObject data = entry.toJsonObject();
    data.remove("recordsFacts");
    return data.toBuffer();
  }

  private static void assertContains(Buffer bytes, String... parts) {
    assertTrue(Stream.of(parts).allMatch(bytes.toString()::contains), bytes::toString);
  }

  @Test
  void entriesAndSnapshotsWithASchemaKeepTheirFormat() throws IOException {
    try (Golden golden = Golden.open("service-schema-1.txt")) {
      Replica<Shop> leader = new Replica<>(SHOP);
      SessionMachine machine = started();
      assertContains(golden.check("first entry of a term", ofEarlierRelease(machine.commandCheck().firstEntryData())),
        "distinctKeys");
      Buffer upgrade = golden.check("entry with a version and a schema", ofEarlierRelease(
        machine.commandCheck().upgradeData(JsonObject.of("", 1), JsonObject.of("", leader.schemaWithoutFacts()))));
      machine.commandCheck().onEntryWithoutCommand(new LogEntry(2, 1, EntryType.NO_OP, upgrade));
      String recordedId = ((TransactionalMachine) machine.machines().named("")).schemaStatus().recordedId();
      golden.check("id of the schema in reports", Buffer.buffer(recordedId));
      Buffer whole = Buffer.buffer();
      Replica.done(machine.snapshot(2, true)).orElseThrow().forEach(whole::appendBuffer);
      golden.check("snapshot with its attributes", whole);

      leader.machine.useClusterId(() -> "first");
      leader.request(new Order());
      leader.machine.applyUpgradeRecord(leader.schemaWithoutFacts());
      leader.machine.versionReached(1);
      assertContains(golden.check("writes of a migration of parts", Buffer.buffer(leader.commitBackground(0).writes())),
        "afterPart");
      Buffer snapshot = golden.check("snapshot of the service", leader.snapshot());
      assertContains(snapshot, "schema", "origins", "afterPart");

      Replica<Shop> restored = new Replica<>(SHOP).restore(snapshot);
      restored.machine.useClusterId(() -> "second");
      assertEquals(recordedId, restored.machine.schemaStatus().recordedId());
      assertEquals("first", restored.machine.clusterOfEvent(1));
      restored.commitBackground(Integer.MAX_VALUE);
      assertEquals(List.of(1L, 2L, 3L), restored.state().migrated);
    }
  }

  @Test
  void theFactsOfASchemaKeepTheirFormat() throws IOException {
    Service<Shop, String> service = SHOP.backfill(2, "nothing", Shop::orders, (shop, entry, step) -> { });
    try (Golden golden = Golden.open("service-schema-2.txt")) {
      Replica<Shop> leader = new Replica<>(service);
      Buffer first = golden.check("first record", leader.machine.schema().toBuffer());
      golden.check("id of the schema in reports", Buffer.buffer(leader.machine.schemaStatus().id()));
      leader.machine.applyUpgradeRecord(first.toJsonObject());
      leader.machine.versionReached(2);
      Buffer later = golden.check("record after the version was reached", leader.machine.schema().toBuffer());
      assertEquals(2, later.toJsonObject().getJsonArray("pastMigrations").size());

      Replica<Shop> restored = new Replica<>(service).restore(golden.check("snapshot", leader.snapshot()));
      assertTrue(restored.machine.schemaStatus().isRecorded());
      assertEquals(later.toJsonObject(), restored.machine.schema());
    }
  }

  @Test
  void theFirstEntryOfATermKeepsItsFormat() throws IOException {
    try (Golden golden = Golden.open("service-first-entry-2.txt")) {
      assertContains(golden.check("first entry of a term", started().commandCheck().firstEntryData()), "recordsFacts");
    }
  }

  @Test
  void theFactsAreUnknownOnceALeaderOfAnEarlierReleaseHasBegunItsTerm() {
    SessionMachine machine = started();
    TransactionalMachine service = (TransactionalMachine) machine.machines().named("");
    Buffer upgrade = machine.commandCheck().upgradeData(JsonObject.of("", 1), JsonObject.of("", service.schema()));
    Buffer opening = machine.commandCheck().firstEntryData();
    machine.commandCheck().onEntryWithoutCommand(new LogEntry(2, 1, EntryType.NO_OP, upgrade));
    machine.commandCheck().onEntryWithoutCommand(new LogEntry(3, 2, EntryType.NO_OP, opening));
    assertTrue(service.schemaStatus().isRecorded());
    machine.commandCheck().onEntryWithoutCommand(new LogEntry(4, 3, EntryType.NO_OP, ofEarlierRelease(opening)));
    assertFalse(service.schemaStatus().isRecorded(), "the next leader of this release records the facts again");
  }
}
