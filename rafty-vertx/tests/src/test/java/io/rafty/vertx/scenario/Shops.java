package io.rafty.vertx.scenario;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Removed;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Releases of one application, which stores a list of items. Each release differs from {@link #FIRST} in its own way.
 */
public final class Shops {

  public record Add(String item) implements Command<Void> {
  }

  public record Items() implements Query<List<String>> {
  }

  record Line(String item, int count) {
  }

  record Shop(List<Line> lines) {
  }

  interface Forgotten {
    record Line(String item, int count, String note) {
    }

    record Shop(List<Line> lines, @Since(1) Set<String> tags) {
    }
  }

  public interface Corrected {
    record Line(String item, int count, @Since(1) String note) {
    }

    record Shop(List<Line> lines, @Since(1) Set<String> tags) {
    }
  }

  interface Reordered {
    record Line(int count, String item) {
    }

    record Shop(List<Line> lines) {
    }
  }

  record AsSet(Set<Line> lines) {
  }

  record WithLog(List<Line> lines, @Since(1) List<String> log) {
  }

  record WithLogAsSet(List<Line> lines, @Since(1) Set<String> log) {
  }

  record Moving(List<Line> lines, @Since(1) Map<Long, String> items) {
  }

  @Removed("lines")
  public record Moved(@Since(1) Map<Long, String> items) {
  }

  public static final Service<?, Void> EMPTIED = Service.create("shop", Moved.class);
  public static final Service<?, Void> FIRST = shop(Shop.class, (shop, item) -> shop.lines.add(new Line(item, 1)),
    shop -> items(shop.lines));
  public static final Service<?, Void> FORGOTTEN_SINCE = shop(Forgotten.Shop.class,
    (shop, item) -> shop.lines.add(new Forgotten.Line(item, 1, "note")),
    shop -> shop.lines.stream().map(Forgotten.Line::item).toList());
  public static final Service<?, Void> WITH_SINCE = shop(Corrected.Shop.class,
    (shop, item) -> shop.lines.add(new Corrected.Line(item, 1, "note")),
    shop -> shop.lines.stream().map(Corrected.Line::item).toList());
  public static final Service<?, Void> REORDERED = shop(Reordered.Shop.class,
    (shop, item) -> shop.lines.add(new Reordered.Line(1, item)),
    shop -> shop.lines.stream().map(Reordered.Line::item).toList());
  public static final Service<?, Void> CHANGED_TYPE = shop(AsSet.class,
    (shop, item) -> shop.lines.add(new Line(item, 1)), shop -> items(shop.lines));
  public static final Service<?, Void> WITH_LOG = shop(WithLog.class,
    (shop, item) -> shop.lines.add(new Line(item, 1)), shop -> items(shop.lines));
  public static final Service<?, Void> WITH_LOG_AS_SET = shop(WithLogAsSet.class,
    (shop, item) -> shop.lines.add(new Line(item, 1)), shop -> items(shop.lines));
  /** A release that moves the items to a new collection. */
  public static final Service<Moving, Void> MIGRATING = Service.create("shop", Moving.class)
    .migration(1, Moving::lines, (shop, line, step) -> shop.items.put(step.newId(), line.item))
    .command(Add.class, (shop, add, step) -> {
      if (step.version() == 0) {
        shop.lines.add(new Line(add.item, 1));
      } else {
        shop.items.put(step.newId(), add.item);
      }
      return null;
    })
    .query(Items.class, (shop, query, now) ->
      now.version() == 0 ? items(shop.lines) : List.copyOf(shop.items.values()));
  /** The release after {@link #MIGRATING}, whose authors have not heard of {@link Service#requiresVersion}. */
  public static final Service<Moved, Void> WITHOUT_REQUIREMENT = Service.create("shop", Moved.class).version(2)
    .command(Add.class, (shop, add, step) -> {
      shop.items.put(step.newId(), add.item);
      return null;
    })
    .query(Items.class, (shop, query, now) -> List.copyOf(shop.items.values()));
  public static final Service<Moved, Void> WITHOUT_LINES = WITHOUT_REQUIREMENT.requiresVersion(1);

  private Shops() {
  }

  private static List<String> items(Collection<Line> lines) {
    return lines.stream().map(Line::item).toList();
  }

  private static <S> Service<S, Void> shop(Class<S> state, BiConsumer<S, String> add, Function<S, List<String>> items) {
    return Service.create("shop", state).query(Items.class, (shop, query, now) -> items.apply(shop))
      .command(Add.class, (shop, command, step) -> {
        add.accept(shop, command.item);
        return null;
      });
  }
}
