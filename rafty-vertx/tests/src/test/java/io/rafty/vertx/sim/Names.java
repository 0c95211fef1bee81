package io.rafty.vertx.sim;

import io.rafty.vertx.testkit.internal.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates stale DNS caches. After a name has moved to another machine, each server keeps using the old record until
 * that record expires in its cache.
 */
public final class Names {

  /** An address at which nothing answers, because the old machine is gone. */
  public static final String SILENCE = "a black hole";

  private final World world;
  private final Map<List<String>, String> stale = new HashMap<>();

  Names(World world) {
    this.world = world;
  }

  /** For the given time, routes the caller's requests for {@code name} to the address {@code instead}. */
  public void mislead(SimServer caller, String name, String instead, long micros) {
    List<String> key = List.of(caller.id(), name);
    stale.put(key, instead);
    world.after(micros, () -> stale.remove(key));
  }

  String resolve(SimServer caller, String name) {
    return stale.isEmpty() ? name : stale.getOrDefault(List.of(caller.id(), name), name);
  }
}
