package io.rafty.vertx.upgrade;

import io.rafty.vertx.sim.mutation.MutatedSources;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Loads the library again, from changed sources: two releases in one process, connected by real sockets. */
public final class ReleaseLoader extends ClassLoader {

  private final Map<String, byte[]> changed;

  private ReleaseLoader(Map<String, byte[]> changed) {
    super(ReleaseLoader.class.getClassLoader());
    this.changed = changed;
  }

  /** A release with these changes to the sources. */
  static Release of(List<MutatedSources.Edit> edits) throws ReflectiveOperationException {
    return (Release) load(ThisRelease.class, edits).getDeclaredConstructor().newInstance();
  }

  /** Loads a class again, with a library that has these changes. */
  public static Class<?> load(Class<?> type, List<MutatedSources.Edit> edits) throws ClassNotFoundException {
    return new ReleaseLoader(MutatedSources.compile(edits)).loadClass(type.getName());
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    if (!name.startsWith("io.rafty.vertx.") || name.equals(Release.class.getName())) {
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
