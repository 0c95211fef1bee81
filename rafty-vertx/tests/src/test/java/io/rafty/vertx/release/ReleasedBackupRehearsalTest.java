package io.rafty.vertx.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.testkit.Rehearsal;
import io.rafty.vertx.testkit.RehearsalReport;
import io.rafty.vertx.testkit.StateMachineError;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The test kit rehearses a deployment on the backups of each release that has {@code Service.create}. */
@Tag("full")
class ReleasedBackupRehearsalTest {

  @TempDir
  private Path folder;

  private static List<String> releasesWith(String fixture) throws IOException {
    List<String> releases = Fixtures.releasesWith(fixture);
    assertTrue(releases.containsAll(List.of("4a9f3a35", "080440d2", "c534df7c", "f0f00534")), releases::toString);
    return releases;
  }

  static List<String> warehouses() throws IOException {
    return releasesWith("warehouse-backup");
  }

  static List<String> libraries() throws IOException {
    return releasesWith("transactions-backup");
  }

  @ParameterizedTest
  @MethodSource("warehouses")
  void anUnfinishedMigrationEndsWhileTimersAndTheConsumerAreHeld(String release) throws IOException {
    Fixtures.unpack(release, "warehouse-backup", folder);
    JsonObject contents = Fixtures.contents(release, "warehouse-backup");
    Warehouse deployment = new Warehouse(Warehouse.Stage.FIXED);
    try (Rehearsal rehearsal = Rehearsal.create(folder.resolve("warehouse.backup"),
      server -> deployment.service().newMachine())) {
      RehearsalReport.Machine report = rehearsal.report().machine();
      RehearsalReport.Entries visits = report.collections().get("visits");
      assertEquals(Warehouse.NUMBERS, visits.after());
      assertEquals(Warehouse.NUMBERS - visits.before(), report.migrations().get(0).visited());
      assertEquals(List.of(), rehearsal.report().conditions());

      ServiceNode<Warehouse.Stored> warehouse = deployment.service().on(rehearsal.node());
      Warehouse.Contents state = warehouse.read(new Warehouse.Read()).await();
      assertEquals(contents.getJsonObject("state").getJsonObject("items").fieldNames(), state.items().keySet());
      assertEquals(Set.copyOf(contents.getJsonObject("state").getJsonArray("holds").stream().toList()), state.holds());
      rehearsal.advance(Duration.ofMinutes(1));
      assertFalse(warehouse.read(new Warehouse.Read()).await().holds()
        .contains(contents.getJsonArray("due").getString(0)));
      assertEquals(List.of(), deployment.deliveries());
    }
  }

  @Test
  void theMoveFromServiceOfFailsAsARollingUpgradeDoes() {
    Fixtures.unpack("c534df7c", "service-backup", folder);
    StateMachineError error = assertThrows(StateMachineError.class, () ->
      Rehearsal.create(folder.resolve("service.backup"), server -> Lending.SERVICE.newMachine()));
    assertTrue(error.getMessage().contains("its data was not written by Service.create"), error::getMessage);
  }

  @ParameterizedTest
  @MethodSource("libraries")
  void unchangedCodeChangesNothing(String release) throws IOException {
    Fixtures.unpack(release, "transactions-backup", folder);
    long books = Fixtures.contents(release, "transactions-backup").getJsonObject("state").getJsonObject("books").size();
    try (Rehearsal rehearsal = Rehearsal.create(folder.resolve("transactions.backup"),
      server -> Lending.SERVICE.newMachine())) {
      RehearsalReport report = rehearsal.report();
      assertEquals(new RehearsalReport.Entries(books, books), report.machine().collections().get("books"));
      assertEquals(report.bytesBefore(), report.bytesAfter());
      assertEquals(List.of(), report.machine().migrations());
    }
  }
}
