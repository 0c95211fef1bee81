package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.deploys.DeployRun.SCRAP;
import static io.rafty.vertx.scenario.deploys.ItemReleases.inCollection;

import io.rafty.vertx.scenario.Shops.Add;
import io.rafty.vertx.scenario.Shops.Items;
import io.rafty.vertx.scenario.deploys.ItemReleases.Remove;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import java.util.List;
import java.util.Set;

/** Releases that change the type of a key. */
final class KeyMistakes {

  private interface First {
    record Key(String item, int shelf) {
    }

    record Shop(Set<Key> keys) {
    }

    record Moving(Set<Key> keys, @Since(1) Set<String> items) {
    }
  }

  private interface Shorter {
    record Key(String item) {
    }

    record Shop(Set<Key> keys) {
    }
  }

  private interface Reordered {
    record Key(int shelf, String item) {
    }

    record Shop(Set<Key> keys) {
    }
  }

  private interface Merging {
    record Key(String item, int shelf) {
      public Key {
        item = item.startsWith(SCRAP) ? SCRAP : item;
      }
    }

    record Shop(Set<Key> keys) {
    }
  }

  private interface Strict {
    record Key(String item, int shelf) {
      public Key {
        if (item.startsWith(SCRAP)) {
          throw new IllegalArgumentException("planned");
        }
      }
    }

    record Shop(Set<Key> keys) {
    }
  }

  private static final Service<?, ?> FIRST =
    inCollection(First.Shop.class, First.Shop::keys, item -> new First.Key(item, 1), First.Key::item);
  private static final Service<?, ?> STRICT =
    inCollection(Strict.Shop.class, Strict.Shop::keys, item -> new Strict.Key(item, 1), Strict.Key::item);
  private static final Service<?, ?> MOVING = Service.create("shop", First.Moving.class)
    .migration(1, First.Moving::keys, (shop, key, step) -> shop.items.add(key.item))
    .command(Add.class, (shop, add, step) -> {
      if (step.version() == 0) {
        shop.keys.add(new First.Key(add.item(), 1));
      } else {
        shop.items.add(add.item());
      }
      return null;
    })
    .query(Items.class, (shop, query, now) -> List.copyOf(shop.items));

  private KeyMistakes() {
  }

  static List<DeployMistake> all() {
    return List.of(
      needsNewCollection("a key loses a field", DeployMessage.KEY_LOSES_FIELD,
        inCollection(Shorter.Shop.class, Shorter.Shop::keys, Shorter.Key::new, Shorter.Key::item)),
      needsNewCollection("the fields of a key are reordered", DeployMessage.KEY_REORDERED,
        inCollection(Reordered.Shop.class, Reordered.Shop::keys, item -> new Reordered.Key(1, item),
          Reordered.Key::item)),
      needsNewCollection("a constructor merges two keys", DeployMessage.KEYS_MERGED,
        inCollection(Merging.Shop.class, Merging.Shop::keys, item -> new Merging.Key(item, 1), Merging.Key::item)),
      DeployMistake.of("a constructor rejects a key", KeyMistakes::rejectsKey, DeployMessage.KEY_UNREADABLE),
      DeployMistake.of("a constructor rejects a deleted key", KeyMistakes::rejectsDeletedKey,
        DeployMessage.ONLY_IN_OLD_DATA));
  }

  private static DeployMistake needsNewCollection(String name, DeployMessage message, Service<?, ?> faulty) {
    return DeployMistake.of(name, run -> {
      run.begin(FIRST);
      run.request(new Add(SCRAP + " 1"));
      run.request(new Add(SCRAP + " 2"));
      run.on(message, MOVING);
      run.attempt(faulty);
    }, message);
  }

  private static void rejectsKey(DeployRun run) {
    run.begin(FIRST);
    run.request(new Add(SCRAP));
    run.on(DeployMessage.KEY_UNREADABLE, FIRST);
    run.attempt(STRICT);
  }

  private static void rejectsDeletedKey(DeployRun run) {
    run.begin(FIRST);
    run.request(new Add(SCRAP));
    run.request(new Remove(SCRAP));
    run.on(DeployMessage.ONLY_IN_OLD_DATA, () -> run.deployAfterSnapshot(FIRST, STRICT));
    run.attempt(STRICT);
  }
}
