package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.deploys.ItemReleases.inCollection;

import io.rafty.vertx.scenario.Shops.Add;
import io.rafty.vertx.scenario.Shops.Items;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Releases that cannot continue the migration or backfill that the previous release has begun. */
final class UnfinishedMigrationMistakes {

  record OnlyShelves(Map<Integer, Set<String>> shelves) {
  }

  record Shelves(Map<Integer, Set<String>> shelves, @Since(1) List<String> moved) {
  }

  /** A key of any release. */
  private interface OfItem {
    String item();
  }

  private interface First {
    record Key(String item, int shelf) implements OfItem, Comparable<Key> {
      @Override
      public int compareTo(Key other) {
        return item.compareTo(other.item);
      }
    }

    record Shop(Map<Key, Integer> visits) {
    }
  }

  private interface Reversed {
    record Key(String item, int shelf) implements OfItem, Comparable<Key> {
      @Override
      public int compareTo(Key other) {
        return other.item.compareTo(item);
      }
    }

    record Shop(Map<Key, Integer> visits) {
    }
  }

  private interface Reordered {
    record Key(int shelf, String item) implements OfItem, Comparable<Key> {
      @Override
      public int compareTo(Key other) {
        return item.compareTo(other.item);
      }
    }

    record Shop(Map<Key, Integer> visits) {
    }
  }

  private interface Longer {
    record Key(@Since(2) int floor, String item, int shelf) implements OfItem {
    }

    record Shop(Map<Key, Integer> visits) {
    }
  }

  /** The previous release is stuck at this item until the operator has responded. */
  private static final String STUMBLING_ITEM = "item 9";
  /** So many items take several steps. */
  private static final int ITEMS = 300;
  private static final Service<First.Shop, Void> FIRST =
    counting(First.Shop.class, First.Shop::visits, item -> new First.Key(item, 1));

  private UnfinishedMigrationMistakes() {
  }

  static List<DeployMistake> all() {
    return List.of(
      DeployMistake.of("a migration no longer visits parts", UnfinishedMigrationMistakes::abandonsParts,
        DeployMessage.PARTS_ABANDONED),
      DeployMistake.of("a key gains a field during a migration", UnfinishedMigrationMistakes::extendsKeys,
        DeployMessage.MIGRATION_FAILED),
      DeployMistake.of("a key is reordered during a migration", UnfinishedMigrationMistakes::reordersKeys,
        DeployMessage.KEYS_CHANGED_IN_MIGRATION),
      DeployMistake.of("keys are reversed during a backfill", UnfinishedMigrationMistakes::reversesKeys,
        DeployMessage.ORDER_CHANGED_IN_BACKFILL));
  }

  private static void stumbleAt(String item, DeployRun run) {
    if (item.equals(STUMBLING_ITEM) && !run.hasActed()) {
      throw new IllegalStateException("planned");
    }
  }

  private static void abandonsParts(DeployRun run) {
    Service<Shelves, Void> handlers = Service.create("shop", Shelves.class)
      .command(Add.class, (shop, add, step) -> {
        (step.version() == 0 ? shop.shelves.computeIfAbsent(0, first -> new HashSet<>()) : shop.moved).add(add.item());
        return null;
      })
      .query(Items.class, (shop, query, now) -> shop.moved);
    Service<?, ?> byParts = handlers.migration(1, shop -> shop.shelves.values(), shelf -> shelf,
      (shop, shelf, item, step) -> {
        stumbleAt(item, run);
        shop.moved.add(item);
      });
    run.begin(inCollection(OnlyShelves.class, shop -> shop.shelves.computeIfAbsent(0, first -> new HashSet<>()),
      item -> item, item -> item));
    run.add(ITEMS);
    run.deploy(byParts);
    run.on(DeployMessage.PARTS_ABANDONED, byParts);
    run.attempt(handlers.migration(1, shop -> shop.shelves.values(), (shop, shelf, step) -> shop.moved.addAll(shelf)));
  }

  /** A release that counts the visits of each item. Once version 1 is reached, an item needs exactly one. */
  private static <S, K extends OfItem> Service<S, Void> counting(Class<S> state, Function<S, Map<K, Integer>> visits,
                                                                 Function<String, K> key) {
    return Service.create("shop", state)
      .command(Add.class, (shop, add, step) -> {
        visits.apply(shop).put(key.apply(add.item()), Math.min(1, step.version()));
        return null;
      })
      .query(Items.class, (shop, query, now) -> visits.apply(shop).entrySet().stream()
        .filter(entry -> entry.getValue() == 1).map(entry -> entry.getKey().item()).toList());
  }

  /** The same with a migration that visits each item. */
  private static <S, K extends OfItem> Service<S, Void> migrating(Class<S> state, Function<S, Map<K, Integer>> visits,
                                                                  Function<String, K> key, DeployRun run) {
    return counting(state, visits, key).migration(1, shop -> visits.apply(shop).entrySet(), (shop, entry, step) -> {
      stumbleAt(entry.getKey().item(), run);
      entry.setValue(entry.getValue() + 1);
    });
  }

  private static Service<?, ?> beginMigration(DeployRun run) {
    Service<?, ?> migrating = migrating(First.Shop.class, First.Shop::visits, item -> new First.Key(item, 1), run);
    run.begin(FIRST);
    run.add(ITEMS);
    run.deploy(migrating);
    return migrating;
  }

  /** The version of the new field is reached, and a key cannot lose a field, so the migration must go on with it. */
  private static void extendsKeys(DeployRun run) {
    beginMigration(run);
    Service<?, ?> longer = migrating(Longer.Shop.class, Longer.Shop::visits, item -> new Longer.Key(0, item, 1), run);
    run.on(DeployMessage.MIGRATION_FAILED, longer);
    run.attempt(longer);
  }

  private static void reordersKeys(DeployRun run) {
    run.on(DeployMessage.KEYS_CHANGED_IN_MIGRATION, beginMigration(run));
    run.attempt(migrating(Reordered.Shop.class, Reordered.Shop::visits, item -> new Reordered.Key(1, item), run));
  }

  /** Without a new version, the servers would report that their states differ. */
  private static void reversesKeys(DeployRun run) {
    Service<First.Shop, Void> backfilling = FIRST.backfill(1, First.Shop::visits, (shop, entry, step) -> {
      stumbleAt(entry.getKey().item, run);
      entry.setValue(1);
    });
    run.begin(FIRST);
    run.add(ITEMS);
    run.deploy(backfilling);
    run.on(DeployMessage.ORDER_CHANGED_IN_BACKFILL, backfilling.version(3));
    run.attempt(counting(Reversed.Shop.class, Reversed.Shop::visits, item -> new Reversed.Key(item, 1))
      .backfill(1, Reversed.Shop::visits, (shop, entry, step) -> entry.setValue(1)).version(2));
  }
}
