package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.deploys.DeployRun.SCRAP;
import static io.rafty.vertx.scenario.deploys.ItemReleases.inCollection;

import io.rafty.vertx.scenario.Shops;
import io.rafty.vertx.scenario.Shops.Add;
import io.rafty.vertx.scenario.deploys.ItemReleases.Remove;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.StoredAs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Releases that add, change or remove a field or a constant in the wrong way. */
final class FieldMistakes {

  private interface Dated {
    record Line(String item, int count, Instant at) {
    }

    record Shop(List<Line> lines) {
    }
  }

  private interface MaybeDated {
    record Line(String item, int count, @Since(1) Optional<Instant> at) {
    }

    record Shop(List<Line> lines) {
    }
  }

  private interface Renamed {
    record Line(String name, int count) {
    }

    record Shop(List<Line> lines) {
    }
  }

  private interface Aliased {
    record Line(@StoredAs("item") String name, int count) {
    }

    record Shop(List<Line> lines) {
    }
  }

  private interface Reused {
    record Line(String item, @Since(1) String count) {
    }

    record Shop(List<Line> lines) {
    }
  }

  private interface Graded {
    enum Grade { GOOD, BAD }

    record Line(String item, Grade grade) {
    }

    record Shop(List<Line> lines) {
    }
  }

  private interface OnlyGood {
    enum Grade { GOOD }

    record Line(String item, Grade grade) {
    }

    record Shop(List<Line> lines) {
    }
  }

  private interface Noted {
    record Line(String item, List<String> notes) {
    }

    record Shop(List<Line> lines) {
    }
  }

  private interface Copying {
    record Line(String item, List<String> notes) {
      public Line {
        notes = List.copyOf(notes);
      }
    }

    record Shop(List<Line> lines) {
    }
  }

  record Annotate() implements Command<Boolean> {
  }

  private static final Service<?, ?> GRADED = inCollection(Graded.Shop.class, Graded.Shop::lines,
    item -> new Graded.Line(item, item.equals(SCRAP) ? Graded.Grade.BAD : Graded.Grade.GOOD), Graded.Line::item);
  private static final Service<?, ?> ONLY_GOOD = inCollection(OnlyGood.Shop.class, OnlyGood.Shop::lines,
    item -> new OnlyGood.Line(item, OnlyGood.Grade.GOOD), OnlyGood.Line::item);
  private static final Service<?, ?> GUARDED = inCollection(Shops.Corrected.Shop.class, Shops.Corrected.Shop::lines,
    item -> new Shops.Corrected.Line(item, 1, ""), Shops.Corrected.Line::item);

  private FieldMistakes() {
  }

  static List<DeployMistake> all() {
    return List.of(
      afterFirst("a list becomes a set", Shops.CHANGED_TYPE, DeployMessage.CHANGED_TYPE, Shops.MIGRATING),
      afterFirst("a new field has no empty value", inCollection(Dated.Shop.class, Dated.Shop::lines,
          item -> new Dated.Line(item, 1, Instant.EPOCH), Dated.Line::item), DeployMessage.NO_VALUE_IN_OLD_DATA,
        inCollection(MaybeDated.Shop.class, MaybeDated.Shop::lines,
          item -> new MaybeDated.Line(item, 1, Optional.of(Instant.EPOCH)), MaybeDated.Line::item)),
      afterFirst("a field is renamed", inCollection(Renamed.Shop.class, Renamed.Shop::lines,
          item -> new Renamed.Line(item, 1), Renamed.Line::name), DeployMessage.UNKNOWN_FIELD,
        inCollection(Aliased.Shop.class, Aliased.Shop::lines, item -> new Aliased.Line(item, 1), Aliased.Line::name)),
      afterFirst("a new field takes the name of an old one", inCollection(Reused.Shop.class, Reused.Shop::lines,
        item -> new Reused.Line(item, ""), Reused.Line::item), DeployMessage.NAME_REUSED, Shops.FIRST),
      DeployMistake.of("a new field lacks @Since", FieldMistakes::lacksSince, DeployMessage.FORGOTTEN_SINCE),
      DeployMistake.of("a new field is not guarded", FieldMistakes::lacksGuard, DeployMessage.UNGUARDED),
      DeployMistake.of("two releases have one version", FieldMistakes::sharesVersion, DeployMessage.CODE_DIFFERS),
      DeployMistake.of("a stored constant is removed", FieldMistakes::removesConstant, DeployMessage.NAME_REMOVED),
      DeployMistake.of("a constant is removed without a snapshot", FieldMistakes::removesDeletedConstant,
        DeployMessage.ONLY_IN_OLD_DATA),
      DeployMistake.of("a constructor begins to copy a collection", FieldMistakes::copiesCollection,
        DeployMessage.COLLECTION_DROPPED));
  }

  private static DeployMistake afterFirst(String name, Service<?, ?> faulty, DeployMessage message,
                                          Service<?, ?> corrected) {
    return DeployMistake.of(name, run -> {
      run.begin(Shops.FIRST);
      run.on(message, corrected);
      run.attempt(faulty);
    }, message);
  }

  /** If no old voter was available for a moment, the new code has taken over, and the old servers ask for it. */
  private static void lacksSince(DeployRun run) {
    run.begin(Shops.FIRST);
    run.on(DeployMessage.FORGOTTEN_SINCE, () -> run.either(() -> run.deploy(Shops.FORGOTTEN_SINCE), () -> {
      run.deploy(Shops.FIRST);
      run.deploy(Shops.WITH_SINCE);
    }));
    run.on(DeployMessage.UNKNOWN_FIELD, Shops.FORGOTTEN_SINCE);
    run.on(DeployMessage.NAME_REUSED, Shops.FORGOTTEN_SINCE);
    run.attempt(Shops.FORGOTTEN_SINCE);
  }

  private static void lacksGuard(DeployRun run) {
    run.begin(Shops.FIRST);
    run.on(DeployMessage.UNGUARDED, GUARDED);
    run.attemptOnFirstServers(Shops.WITH_SINCE);
  }

  private static void sharesVersion(DeployRun run) {
    run.begin(Shops.FIRST);
    run.on(DeployMessage.CODE_DIFFERS, () -> run.either(() -> run.deploy(Shops.WITH_LOG),
      () -> run.deploy(Shops.WITH_LOG_AS_SET)));
    run.attemptOnFirstServers(Shops.WITH_LOG, Shops.WITH_LOG_AS_SET, Shops.WITH_LOG);
  }

  private static void removesConstant(DeployRun run) {
    run.begin(GRADED);
    run.request(new Add(SCRAP));
    run.on(DeployMessage.NAME_REMOVED, GRADED);
    run.attempt(ONLY_GOOD);
  }

  private static void removesDeletedConstant(DeployRun run) {
    run.begin(GRADED);
    run.request(new Add(SCRAP));
    run.request(new Remove(SCRAP));
    run.on(DeployMessage.ONLY_IN_OLD_DATA, () -> run.deployAfterSnapshot(GRADED, ONLY_GOOD));
    run.attempt(ONLY_GOOD);
  }

  private static void copiesCollection(DeployRun run) {
    Service<Noted.Shop, Void> quiet = inCollection(Noted.Shop.class, Noted.Shop::lines,
      item -> new Noted.Line(item, new ArrayList<>()), Noted.Line::item);
    Service<?, ?> copying = inCollection(Copying.Shop.class, Copying.Shop::lines,
      item -> new Copying.Line(item, List.of()), Copying.Line::item).version(1);
    run.begin(quiet.command(Annotate.class, (shop, annotate, step) -> shop.lines.getFirst().notes.add("note")));
    run.request(new Annotate());
    run.on(DeployMessage.COLLECTION_DROPPED, () -> run.deployAfterSnapshot(quiet, copying));
    run.attempt(copying);
  }
}
