package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.deploys.ItemReleases.inMap;

import io.rafty.vertx.scenario.Shops;
import io.rafty.vertx.scenario.Shops.Add;
import io.rafty.vertx.scenario.Shops.Items;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Releases with a wrong version, or a wrong list of migrations and backfills. Each migration appends its letter to
 * every item, and the query removes the letters that its release expects. So an item that has missed a migration, or
 * has had one twice, is not found.
 */
final class MigrationMistakes {

  record Shop(Map<String, String> items) {
  }

  /** The shop of {@link Shops#WITHOUT_LINES}, without a trace of the removed field. */
  record Forgetful(@Since(1) Map<Long, String> items) {
  }

  /** A migration, whose name is its letter. */
  private record Letter(int version, String name) {
  }

  /** A function throws at this item, which is neither the first nor the last. */
  private static final String STUMBLING_ITEM = "item 15";
  private static final Letter FIRST = new Letter(2, "a");
  private static final Letter SECOND = new Letter(4, "b");

  private MigrationMistakes() {
  }

  static List<DeployMistake> all() {
    return List.of(
      afterFirst("a migration has a reached number", release(new Letter(1, "b"), FIRST), DeployMessage.MIGRATION_LATE),
      afterFirst("a number is used again", release(new Letter(2, "b")), DeployMessage.NUMBER_REUSED),
      afterFirst("a migration gets another number", release(new Letter(3, "a"), SECOND),
        DeployMessage.MIGRATION_RENUMBERED),
      DeployMistake.of("a finished migration is deleted", MigrationMistakes::deletesFinished,
        DeployMessage.VERSION_DELETED),
      DeployMistake.of("only the version of a finished migration is kept", MigrationMistakes::keepsOnlyVersion,
        DeployMessage.FINISHED_DELETED),
      DeployMistake.of("an unfinished migration is deleted", MigrationMistakes::deletesUnfinished,
        DeployMessage.UNFINISHED_DELETED),
      DeployMistake.of("an unfinished migration is required", MigrationMistakes::requiresUnfinished,
        DeployMessage.RELEASE_SKIPPED),
      DeployMistake.of("a reached version is rolled back", MigrationMistakes::goesBack, DeployMessage.VERSION_TOO_OLD),
      skipping("a required release is skipped", Shops.WITHOUT_LINES, DeployMessage.RELEASE_SKIPPED),
      skipping("a removal skips a version", Shops.WITHOUT_REQUIREMENT, DeployMessage.REMOVAL_SKIPS_VERSION),
      DeployMistake.of("a release is skipped that reads the old data", MigrationMistakes::cannotReadOldData,
        DeployMessage.OLD_DATA_UNREADABLE),
      DeployMistake.of("a migration throws", MigrationMistakes::migrationThrows, DeployMessage.MIGRATION_FAILED),
      DeployMistake.of("a backfill throws", MigrationMistakes::backfillThrows, DeployMessage.BACKFILL_FAILED),
      DeployMistake.of("a backfill has a reached number", MigrationMistakes::backfillIsLate,
        DeployMessage.BACKFILL_LATE));
  }

  private static String suffix(List<Letter> letters, int version) {
    return letters.stream().filter(each -> each.version <= version).map(Letter::name).collect(Collectors.joining());
  }

  /** Code without migrations, whose handlers expect these. */
  private static Service<Shop, Void> handlers(Letter... expected) {
    return Service.create("shop", Shop.class)
      .command(Add.class, (shop, add, step) -> {
        shop.items.put(add.item(), add.item() + ":" + suffix(List.of(expected), step.version()));
        return null;
      })
      .query(Items.class, (shop, query, now) -> shop.items.values().stream()
        .map(value -> value.replaceFirst(":" + suffix(List.of(expected), now.version()) + "$", "")).toList());
  }

  private static Service<Shop, Void> release(Letter... letters) {
    Service<Shop, Void> service = handlers(letters);
    for (Letter each : letters) {
      service = service.migration(each.version, each.name, shop -> shop.items.entrySet(),
        (shop, entry, step) -> entry.setValue(entry.getValue() + each.name));
    }
    return service;
  }

  /** The release with {@link #FIRST}, whose function throws while a condition holds. */
  private static Service<Shop, Void> stumbling(BooleanSupplier fails) {
    return handlers(FIRST).migration(FIRST.version, FIRST.name, shop -> shop.items.entrySet(), (shop, entry, step) -> {
      stumbleAt(entry.getKey(), fails.getAsBoolean());
      entry.setValue(entry.getValue() + FIRST.name);
    });
  }

  private static Service<Shop, Void> backfilling(Letter letter, int version, boolean fails) {
    return handlers(letter).backfill(version, Shop::items, (shop, entry, step) -> {
      stumbleAt(entry.getKey(), fails);
      entry.setValue(entry.getKey() + ":" + letter.name);
    });
  }

  private static void stumbleAt(String item, boolean fails) {
    if (fails && item.equals(STUMBLING_ITEM)) {
      throw new IllegalStateException("planned");
    }
  }

  /** The corrected release keeps the first migration, and gives the new one a higher number. */
  private static DeployMistake afterFirst(String name, Service<?, ?> faulty, DeployMessage message) {
    return DeployMistake.of(name, run -> {
      run.begin(release());
      run.deploy(release(FIRST));
      run.on(message, release(FIRST, SECOND));
      run.attempt(faulty);
    }, message);
  }

  private static DeployMistake skipping(String name, Service<?, ?> faulty, DeployMessage message) {
    return DeployMistake.of(name, run -> {
      run.begin(Shops.FIRST);
      run.on(message, Shops.MIGRATING, Shops.WITHOUT_LINES);
      run.attempt(faulty);
    }, message);
  }

  private static void deletesFinished(DeployRun run) {
    run.begin(release());
    run.deploy(release(FIRST));
    run.on(DeployMessage.VERSION_DELETED, handlers(FIRST).requiresVersion(FIRST.version));
    run.attempt(handlers(FIRST));
  }

  private static void keepsOnlyVersion(DeployRun run) {
    run.begin(release());
    run.deploy(release(FIRST));
    run.on(DeployMessage.FINISHED_DELETED, () -> run.either(() -> run.deploy(release(FIRST)),
      () -> run.deploy(handlers(FIRST).requiresVersion(FIRST.version))));
    run.attempt(handlers(FIRST).version(FIRST.version));
  }

  private static void deletesUnfinished(DeployRun run) {
    run.begin(release());
    run.deploy(stumbling(() -> !run.hasActed()));
    run.on(DeployMessage.UNFINISHED_DELETED, release(FIRST), handlers(FIRST).requiresVersion(FIRST.version));
    run.attempt(handlers(FIRST).version(FIRST.version));
  }

  private static void requiresUnfinished(DeployRun run) {
    Service<?, ?> requiring = handlers(FIRST).requiresVersion(FIRST.version);
    run.begin(release());
    run.deploy(stumbling(() -> !run.hasActed()));
    run.on(DeployMessage.RELEASE_SKIPPED, release(FIRST), requiring);
    run.attempt(requiring);
  }

  private static void goesBack(DeployRun run) {
    run.begin(release());
    run.deploy(release(FIRST));
    run.on(DeployMessage.VERSION_TOO_OLD, release(FIRST));
    run.attempt(release());
  }

  private static void cannotReadOldData(DeployRun run) {
    Service<?, ?> forgetful = Service.create("shop", Forgetful.class).requiresVersion(2)
      .command(Add.class, (shop, add, step) -> {
        shop.items.put(step.newId(), add.item());
        return null;
      })
      .query(Items.class, (shop, query, now) -> List.copyOf(shop.items.values()));
    run.begin(Shops.FIRST);
    run.on(DeployMessage.OLD_DATA_UNREADABLE, () -> {
      run.deploy(Shops.MIGRATING);
      run.deployAfterSnapshot(Shops.WITHOUT_LINES, forgetful);
    });
    run.attempt(forgetful);
  }

  private static void migrationThrows(DeployRun run) {
    run.begin(release());
    run.on(DeployMessage.MIGRATION_FAILED, release(FIRST));
    run.attempt(stumbling(() -> true));
  }

  private static void backfillThrows(DeployRun run) {
    run.begin(release());
    run.on(DeployMessage.BACKFILL_FAILED, backfilling(FIRST, FIRST.version, false));
    run.attempt(backfilling(FIRST, FIRST.version, true));
  }

  private static void backfillIsLate(DeployRun run) {
    Service<Shop, Void> late = backfilling(FIRST, FIRST.version, false);
    run.begin(inMap(Shop.class, Shop::items, item -> item + ":", value -> value.split(":")[0]).version(FIRST.version));
    run.on(DeployMessage.BACKFILL_LATE, late.version(FIRST.version + 1));
    run.attempt(late);
  }
}
