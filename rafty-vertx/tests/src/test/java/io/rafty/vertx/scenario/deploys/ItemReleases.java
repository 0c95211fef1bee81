package io.rafty.vertx.scenario.deploys;

import io.rafty.vertx.scenario.Shops;
import io.rafty.vertx.scenario.Shops.Add;
import io.rafty.vertx.scenario.Shops.Items;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;

/** Creates releases that store the items of {@link Shops.Add} in any type. */
final class ItemReleases {

  record Remove(String item) implements Command<Void> {
  }

  private ItemReleases() {
  }

  /** A release with an element for each item. */
  static <S, T> Service<S, Void> inCollection(Class<S> state, Function<S, Collection<T>> elements,
                                              Function<String, T> create, Function<T, String> item) {
    return Service.create("shop", state)
      .command(Add.class, (shop, add, step) -> {
        elements.apply(shop).add(create.apply(add.item()));
        return null;
      })
      .command(Remove.class, (shop, remove, step) -> {
        elements.apply(shop).removeIf(each -> item.apply(each).equals(remove.item));
        return null;
      })
      .query(Items.class, (shop, query, now) -> elements.apply(shop).stream().map(item).toList());
  }

  /** A release with an entry for each item. It removes an entry without reading its value. */
  static <S, V> Service<S, Void> inMap(Class<S> state, Function<S, Map<String, V>> map, Function<String, V> create,
                                       Function<V, String> item) {
    return Service.create("shop", state)
      .command(Add.class, (shop, add, step) -> {
        map.apply(shop).put(add.item(), create.apply(add.item()));
        return null;
      })
      .command(Remove.class, (shop, remove, step) -> {
        map.apply(shop).keySet().remove(remove.item);
        return null;
      })
      .query(Items.class, (shop, query, now) -> map.apply(shop).values().stream().map(item).toList());
  }
}
