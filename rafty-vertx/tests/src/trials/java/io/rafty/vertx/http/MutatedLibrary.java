package io.rafty.vertx.http;

import io.rafty.vertx.mutation.MutatedSources;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Loads the whole library and its tests again, with changes to its sources. */
final class MutatedLibrary extends ClassLoader {

  private final Map<String, byte[]> changed;

  private MutatedLibrary(Map<String, byte[]> changed) {
    super(MutatedLibrary.class.getClassLoader());
    this.changed = changed;
  }

  /** Loads a class again, with a library that has these changes. */
  static Class<?> load(Class<?> type, List<MutatedSources.Edit> edits) throws ClassNotFoundException {
    return new MutatedLibrary(MutatedSources.compile(edits)).loadClass(type.getName());
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    if (!name.startsWith("io.rafty.vertx.")) {
      return super.loadClass(name, resolve);
    }
    byte[] bytes = changed.containsKey(name) ? changed.get(name) : unchanged(name);
    return defineClass(name, bytes, 0, bytes.length);
  }

  private byte[] unchanged(String name) throws ClassNotFoundException {
    try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
