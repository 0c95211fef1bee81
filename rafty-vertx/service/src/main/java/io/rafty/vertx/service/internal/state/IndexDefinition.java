package io.rafty.vertx.service.internal.state;

import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An index as the application has declared it.
 *
 * @param map returns the indexed map of a state
 * @param keys returns the keys of a value
 */
public record IndexDefinition(String name, Function<Object, Map<?, ?>> map,
                              Function<Object, @Nullable Iterable<?>> keys, boolean unique) {

  /** The prefix of the error code for a duplicate. */
  public static final String DUPLICATE = "DUPLICATE:";

  /** The indexed map. Throws an {@link IllegalArgumentException} unless it is a whole map in a field of the state. */
  StoredMap mapIn(Object state) {
    if (map.apply(state) instanceof MapView view && view.whole() instanceof StoredMap stored && stored.owner != null
      && stored.serializer.store().isRoot(stored.owner)) {
      return stored;
    }
    throw new IllegalArgumentException("the index '" + name + "' needs a whole map in a field of the state of"
      + " Service.create, and not a copy, a range or a map within an element");
  }
}
