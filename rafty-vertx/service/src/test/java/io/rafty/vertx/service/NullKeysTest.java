package io.rafty.vertx.service;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Null is never a key in the state, so a lookup of null finds nothing. */
class NullKeysTest {

  record State(Map<String, Integer> map, Set<String> set) {
  }

  private final ScriptedService<State, Void> service = ScriptedService.of(State.class);

  @Test
  void allLookupsOfNullFindNothing() {
    service.run(state -> {
      state.map.put("a", 1);
      state.set.add("a");
    });
    service.assertEverywhere("[null, false, 7, false]", state -> Arrays.asList(state.map.get(null),
      state.map.containsKey(null), state.map.getOrDefault(null, 7), state.set.contains(null)));
  }

  @Test
  void nullCannotBeStored() {
    service.assertFails((state, step) -> state.map.putIfAbsent(null, 1));
    service.assertFails((state, step) -> state.set.add(null));
  }
}
