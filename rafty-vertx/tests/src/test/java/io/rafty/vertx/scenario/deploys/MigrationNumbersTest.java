package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.deploys.MigrationDeploys.IDS;
import static io.rafty.vertx.scenario.deploys.MigrationDeploys.assertContains;
import static io.rafty.vertx.scenario.deploys.MigrationDeploys.handlers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.deploys.MigrationDeploys.Conversion;
import io.rafty.vertx.scenario.deploys.MigrationDeploys.Shop;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deploys that add, renumber and delete migrations, as teams with several branches do. */
@Simulated
class MigrationNumbersTest {

  private static final Conversion CENTS = new Conversion(1, "c", true, false);
  private static final Conversion TRIM = new Conversion(2, "t", false, false);

  private final MigrationDeploys shop = new MigrationDeploys(11);

  private void startAndRoll(Conversion... conversions) {
    shop.start(shop.release());
    shop.roll(shop.release(conversions));
  }

  private void assertRejected(Service<Shop, Void> release, String... parts) {
    shop.deploy(release, "c");
    assertContains(shop.note("c"), parts);
    assertContains(shop.status().next(), "does not fit the stored data");
  }

  @Test
  void aLateMigrationIsRejectedEvenWithAHigherVersionUntilItIsRenumbered() {
    startAndRoll(TRIM);
    assertRejected(shop.release(CENTS, TRIM), "the migration of 'prices' has the number 1", "above 2");
    assertRejected(shop.release(CENTS, TRIM).version(3), "Raising only the version");
    shop.roll(shop.release(TRIM, CENTS.inVersion(3)));
    shop.assertConverted(List.of(TRIM, CENTS));
  }

  @Test
  void aServerThatCannotCatchUpAnswersLocalReadsOnlyIfItsCodeFitsItsData() {
    startAndRoll(TRIM);
    shop.snapshot("c");
    shop.cluster.isolate("c");
    for (boolean fits : List.of(false, true)) {
      shop.deploy(fits ? shop.release(TRIM) : shop.release(CENTS, TRIM), "c");
      Future<?> read = shop.release().on(shop.cluster.server("c").node()).readLocal(new MigrationDeploys.Values());
      shop.cluster.runUntil("a response", 30_000, read::isComplete);
      assertEquals(fits, read.succeeded());
    }
  }

  @Test
  void aLateMigrationDoesNotRunIfAllServersRestartAtOnce() {
    startAndRoll(TRIM);
    shop.deploy(shop.release(CENTS, TRIM), "a", "b", "c");
    IDS.forEach(id -> assertContains(shop.note(id), "has the number 1"));
    shop.deploy(shop.release(TRIM), "a", "b", "c");
    shop.assertConverted(List.of(TRIM));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNumberKeepsItsMeaningAfterItsMigrationWasDeleted(boolean snapshots) {
    startAndRoll(CENTS);
    Service<Shop, Void> deleted = handlers(List.of(CENTS)).requiresVersion(1);
    shop.roll(deleted);
    IDS.stream().filter(any -> snapshots).forEach(shop::snapshot);
    assertRejected(shop.release(TRIM.inVersion(1)), "version 1 stands for the migration of 'prices'", "of 'names'");
    assertRejected(deleted.backfill(1, Shop::prices, (state, entry, step) -> { }), "for the backfill of 'prices'");
    shop.roll(shop.release(CENTS));
    shop.assertConverted(List.of(CENTS));
  }

  @Test
  @Tag("full")
  void namesTellTheMigrationsOfOneCollectionApart() {
    Conversion named = new Conversion(1, "c", true, true);
    Conversion tax = new Conversion(2, "x", true, true);
    startAndRoll(CENTS);
    shop.roll(shop.release(named, tax));
    assertRejected(shop.release(tax.inVersion(1), named.inVersion(2)), "stands for the migration 'c'");
    assertRejected(shop.release(named, new Conversion(2, "y", true, false)), "stands for the migration 'x'");
    assertRejected(shop.release(named, tax.inVersion(3)), "belongs to version 2", "twice");
    shop.deploy(shop.release(CENTS, tax), "c");
    shop.assertConverted(List.of(named, tax));
    assertThrows(IllegalArgumentException.class, () -> shop.release(named, named.inVersion(2)));
  }

  @Test
  void theNumberOfADeployThatWasRolledBackCanBeUsedAgain() {
    shop.start(shop.release());
    shop.deploy(shop.release(CENTS), "a", "b");
    shop.deploy(shop.release(), "a", "b");
    shop.roll(shop.release(TRIM.inVersion(1)));
    shop.assertConverted(List.of(TRIM));
  }

  @Test
  @ExpectSevere("the migration to version 1")
  void codeThatLacksAnUnfinishedMigrationIsRejectedUntilItHasFinished() {
    shop.isStuck = true;
    startAndRoll(CENTS);
    Service<Shop, Void> deleted = handlers(List.of(CENTS)).version(1);
    assertRejected(deleted, "has not finished", "After that, you can replace it with .requiresVersion(1)");
    assertRejected(deleted.requiresVersion(1), "'prices' in version 1 has not finished", "Run an earlier release");
    assertRejected(shop.release(CENTS).requiresVersion(1), "has not finished", "Run an earlier release");
    shop.cluster.server("c").kill();
    shop.isStuck = false;
    shop.cluster.run(30_000);
    // the log of this server ends in the middle of the migration
    shop.cluster.server("c").start();
    shop.assertConverted(List.of(CENTS));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @ExpectSevere("the migration to version 1")
  void onlyAFinishedMigrationLeadsToTheAdviceToRequireItsVersion(boolean snapshots) {
    shop.isStuck = true;
    startAndRoll(CENTS);
    IDS.stream().filter(any -> snapshots).forEach(shop::snapshot);
    shop.deploy(shop.release(), "c");
    assertContains(shop.note("c"), "upgrade this server");
    assertFalse(shop.status().toString().contains("requiresVersion"), shop.status()::toString);

    shop.isStuck = false;
    shop.cluster.run(30_000);
    assertContains(shop.note("c"), "upgrade this server", ".requiresVersion(1)", "Never add that to code from before");
    assertContains(shop.status().next(), "Upgrade c");
    assertFalse(shop.status().toString().contains(".version("), shop.status()::toString);

    shop.deploy(shop.release(CENTS), "c");
    IDS.stream().filter(any -> snapshots).forEach(shop::snapshot);
    shop.deploy(shop.release(), "c");
    assertContains(shop.note("c"), ".requiresVersion(1)");
    shop.deploy(handlers(List.of(CENTS)).requiresVersion(1), "c");
    shop.assertConverted(List.of(CENTS));
  }

  @Test
  void aRollbackBelowAVersionWithoutAMigrationIsOnlyToldToUpgrade() {
    startAndRoll(CENTS);
    shop.roll(shop.release(CENTS).version(2));
    shop.deploy(shop.release(CENTS), "c");
    assertContains(shop.status().next(), "Upgrade c");
    assertFalse(shop.status().toString().contains("requiresVersion"), shop.status()::toString);
  }

  @Test
  void codeThatLacksFinishedMigrationsMustRequireTheLatestOfThem() {
    startAndRoll(CENTS, TRIM);
    Service<Shop, Void> deleted = handlers(List.of(CENTS, TRIM)).version(3);
    assertRejected(deleted, "lacks the migration of 'names' in version 2", "add .requiresVersion(2)");
    assertRejected(deleted.requiresVersion(1), "add .requiresVersion(2)");
    assertRejected(shop.with(deleted, List.of(TRIM)), "add .requiresVersion(1)");
    shop.roll(shop.with(deleted, List.of(CENTS)).requiresVersion(2));
    shop.assertConverted(List.of(CENTS, TRIM));
  }

  @Test
  void aRollbackIsNotAdvisedToRequireTheBackfillOfALaterRelease() {
    startAndRoll(TRIM);
    shop.roll(shop.release(TRIM).backfill(1, Shop::prices, (state, entry, step) -> { }).version(3));
    shop.roll(shop.release(TRIM).requiresVersion(1).version(4));
    shop.deploy(shop.release(TRIM), "c");
    assertContains(shop.status().next(), "Upgrade c");
    assertFalse(shop.status().toString().contains("requiresVersion"), shop.status()::toString);
  }

  @Test
  void aLateBackfillThatTheCodeRequiresStopsTheFirstServer() {
    startAndRoll(TRIM);
    assertRejected(handlers(List.of(TRIM)).requiresVersion(2).backfill(1, Shop::prices, (state, entry, step) -> { }),
      "the backfill of 'prices' has the number 1", "above 2");
  }

  @Test
  void aNewClusterRunsTheMigrationsThatItsCodeHasAndRequires() {
    shop.start(shop.release(CENTS, TRIM).requiresVersion(2));
    shop.assertConverted(List.of(CENTS, TRIM));
  }

  @Test
  void aMemberThatRejectsItsCodeHoldsBackTheVersion() {
    startAndRoll(TRIM);
    shop.deploy(shop.release(CENTS, TRIM).version(4), "c");
    shop.deploy(shop.release(TRIM).version(3), "a", "b");
    assertTrue(shop.hasStopped("c"));
    assertEquals(2, shop.cluster.await(shop.release().on(shop.leader().node()).reachedVersion()));
    shop.roll(shop.release(TRIM));
    shop.assertConverted(List.of(TRIM));
  }

  @Test
  void aMigrationThatOnlyOneServerHasDoesNotRunWhenTheOthersPassItsVersion() {
    shop.start(shop.release());
    shop.deploy(shop.release(CENTS), "c");
    shop.deploy(shop.release(CENTS.inVersion(2)), "a", "b");
    shop.cluster.await(shop.cluster.server("c").node().transferLeadership("c"));
    shop.cluster.run(8_000);
    shop.deploy(shop.release(CENTS.inVersion(2)), "c");
    shop.assertConverted(List.of(CENTS));
  }

  @Test
  void aClusterThatIsSeveralVersionsBehindRunsAllMigrationsInOrder() {
    Conversion tax = new Conversion(3, "x", true, false);
    startAndRoll(CENTS, TRIM, tax);
    shop.assertConverted(List.of(CENTS, TRIM, tax));
  }
}
