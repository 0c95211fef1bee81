package io.rafty.vertx.mutation;

import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Violation;
import java.util.Map;

/** Loads the whole library again with the mutated classes, together with the tests that must catch the bug. */
final class LibraryLoader extends ClassLoader implements Plant {

  private final Map<String, byte[]> mutated;

  LibraryLoader(Map<String, byte[]> mutated) {
    super(LibraryLoader.class.getClassLoader());
    this.mutated = mutated;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith("io.rafty.") || name.equals(Violation.class.getName())) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    byte[] bytes = mutated.containsKey(name) ? mutated.get(name) : MutantLoader.original(name);
    return defineClass(name, bytes, 0, bytes.length);
  }
}
