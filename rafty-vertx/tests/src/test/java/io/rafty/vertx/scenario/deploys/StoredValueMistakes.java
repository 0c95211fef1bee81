package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.deploys.DeployRun.SCRAP;
import static io.rafty.vertx.scenario.deploys.ItemReleases.inMap;

import io.rafty.vertx.scenario.Shops.Add;
import io.rafty.vertx.scenario.deploys.ItemReleases.Remove;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Service;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Releases whose constructors or indexes do not fit a stored value. */
final class StoredValueMistakes {

  private interface Lenient {
    record Line(String item) {
    }

    record Shop(Map<String, Line> lines) {
    }
  }

  private interface Strict {
    record Line(String item) {
      public Line {
        requireNoScrap(item);
      }
    }

    record Shop(Map<String, Line> lines) {
    }
  }

  private interface Changing {
    record Line(String item) {
      public Line {
        item = item.equals(SCRAP) ? SCRAP + " changed" : item;
      }
    }

    record Shop(Map<String, Line> lines) {
    }
  }

  private static final Service<Lenient.Shop, Void> FIRST =
    inMap(Lenient.Shop.class, Lenient.Shop::lines, Lenient.Line::new, Lenient.Line::item);
  private static final long SMALL_QUOTA = 100_000;
  /** So many keys of each item in an index exceed {@link #SMALL_QUOTA}. */
  private static final int MANY_KEYS = 100;

  private StoredValueMistakes() {
  }

  static List<DeployMistake> all() {
    return List.of(
      DeployMistake.of("a constructor rejects a value", StoredValueMistakes::rejectsValue,
        DeployMessage.VALUE_UNREADABLE),
      DeployMistake.of("a constructor changes a value", StoredValueMistakes::changesValue, DeployMessage.OUTVOTED),
      DeployMistake.of("the function of an index throws", StoredValueMistakes::indexThrows, DeployMessage.INDEX_FAILED),
      DeployMistake.of("a unique index has a key twice", StoredValueMistakes::indexIsNotUnique,
        DeployMessage.INDEX_NOT_UNIQUE),
      DeployMistake.of("an index is too large", StoredValueMistakes::indexIsTooLarge,
        DeployMessage.INDEX_EXCEEDS_QUOTA, DeployMessage.QUOTA_FULL));
  }

  private static String requireNoScrap(String item) {
    if (item.startsWith(SCRAP)) {
      throw new IllegalArgumentException("planned");
    }
    return item;
  }

  private static Index<Lenient.Shop, String, String, Lenient.Line> indexOn(UnaryOperator<String> key) {
    return Index.on("items", Lenient.Shop::lines, line -> key.apply(line.item));
  }

  private static void rejectsValue(DeployRun run) {
    run.begin(FIRST);
    run.request(new Add(SCRAP));
    run.on(DeployMessage.VALUE_UNREADABLE, () -> run.either(() -> run.deploy(FIRST),
      () -> run.request(new Remove(SCRAP))));
    run.attempt(inMap(Strict.Shop.class, Strict.Shop::lines, Strict.Line::new, Strict.Line::item));
  }

  private static void changesValue(DeployRun run) {
    run.allowRepairs();
    run.begin(FIRST);
    run.request(new Add(SCRAP));
    run.on(DeployMessage.OUTVOTED, () -> {
      run.deploy(FIRST);
      run.repairOutvotedServers();
    });
    run.attemptOnFirstServers(inMap(Changing.Shop.class, Changing.Shop::lines, Changing.Line::new,
      Changing.Line::item));
  }

  private static void indexThrows(DeployRun run) {
    run.begin(FIRST);
    run.request(new Add(SCRAP));
    run.on(DeployMessage.INDEX_FAILED, () -> run.either(() -> run.deploy(FIRST.index(indexOn(item -> item))),
      () -> run.request(new Remove(SCRAP))));
    run.attempt(FIRST.index(indexOn(StoredValueMistakes::requireNoScrap)));
  }

  private static void indexIsNotUnique(DeployRun run) {
    run.begin(FIRST);
    run.request(new Add(SCRAP));
    run.request(new Add(SCRAP + " again"));
    run.on(DeployMessage.INDEX_NOT_UNIQUE, () -> run.request(new Remove(SCRAP)));
    run.attempt(FIRST.index(indexOn(item -> item.startsWith(SCRAP) ? SCRAP : item).unique()));
  }

  private static void indexIsTooLarge(DeployRun run) {
    Service<?, ?> indexed = FIRST.index(Index.onEach("numbers", Lenient.Shop::lines,
      line -> IntStream.range(0, MANY_KEYS).mapToObj(number -> line.item + number).toList()));
    run.begin(FIRST);
    run.add(200);
    run.options(options -> options.setMaxStateBytes(SMALL_QUOTA));
    Runnable enlarge = () -> {
      run.options(options -> options.setMaxStateBytes(1_000 * SMALL_QUOTA));
      run.deploy(indexed);
    };
    run.on(DeployMessage.INDEX_EXCEEDS_QUOTA, enlarge);
    run.on(DeployMessage.QUOTA_FULL, enlarge);
    run.attempt(indexed);
  }
}
