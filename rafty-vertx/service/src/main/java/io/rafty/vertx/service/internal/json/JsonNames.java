package io.rafty.vertx.service.internal.json;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The names of a field, an enum constant or a class in JSON.
 *
 * @param stored   its name in the log, in snapshots, and between servers and Java clients
 * @param http     its name in the request bodies and responses of the application's routes
 * @param aliases  additional names that a request body may use
 * @param hidden   true if responses leave it out
 * @param readOnly true if a request body cannot set it
 * @param within   the properties inside a field's value that request bodies and responses leave out
 */
record JsonNames(String stored, String http, List<String> aliases, boolean hidden, boolean readOnly,
                 IgnoredProperties within) {

  String in(TypeSerializer.Rules rules) {
    return rules.view() == TypeSerializer.View.HTTP ? http : stored;
  }

  boolean differInHttp() {
    return !http.equals(stored);
  }

  /** Finds the members of one type by their names. */
  static final class Index<T> {

    private final Map<String, T> byStoredName = new HashMap<>();
    private final Map<String, T> byHttpName = new TreeMap<>();
    private final Map<String, T> byAlias = new HashMap<>();

    /** Adds a member. Returns an earlier member with the same stored name or HTTP name, if there is one. */
    Optional<T> add(JsonNames names, T member) {
      T sameStored = byStoredName.put(names.stored, member);
      T sameHttp = byHttpName.put(names.http, member);
      // accept the stored name too, because a web page that was loaded before a rename still sends it
      byAlias.putIfAbsent(names.stored, member);
      names.aliases.forEach(alias -> byAlias.put(alias, member));
      return Optional.ofNullable(sameStored == null ? sameHttp : sameStored);
    }

    @Nullable T find(String name, TypeSerializer.Rules rules) {
      if (rules.view() != TypeSerializer.View.HTTP) {
        return byStoredName.get(name);
      }
      T found = byHttpName.get(name);
      return found == null ? byAlias.get(name) : found;
    }

    Set<String> httpNames() {
      return byHttpName.keySet();
    }
  }
}
