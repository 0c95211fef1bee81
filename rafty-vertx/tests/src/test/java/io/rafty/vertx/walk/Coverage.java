package io.rafty.vertx.walk;

import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.instr.Instrumenter;
import org.jacoco.core.runtime.LoggerRuntime;
import org.jacoco.core.runtime.RuntimeData;

/** Loads the project again, with probes that tell in which source files code has run. */
final class Coverage extends ClassLoader {

  private static final String ROOT = "io.rafty.vertx.";

  private final LoggerRuntime runtime = new LoggerRuntime();
  private final RuntimeData data = new RuntimeData();

  private Coverage() {
    super(Coverage.class.getClassLoader());
    setDefaultAssertionStatus(false);
  }

  /** The files of each of the {@link Walks}, as paths below the root package. */
  static Map<String, SortedSet<String>> ofWalks() throws ReflectiveOperationException {
    return new Coverage().play();
  }

  @SuppressWarnings("unchecked")
  private Map<String, SortedSet<String>> play() throws ReflectiveOperationException {
    Map<String, SortedSet<String>> files = new LinkedHashMap<>();
    try {
      runtime.startup(data);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
    try {
      // twice, since classes are initialized only in the first round
      for (int round = 0; round < 2; round++) {
        ((Consumer<BiConsumer<String, Runnable>>) loadClass(Walks.class.getName()).getConstructor().newInstance())
          .accept((name, walk) -> files.put(name, filesOf(walk)));
      }
    } finally {
      runtime.shutdown();
    }
    return files;
  }

  private SortedSet<String> filesOf(Runnable walk) {
    SortedSet<String> files = new TreeSet<>();
    data.reset();
    walk.run();
    data.collect(type -> note(type, files), session -> { }, true);
    return files;
  }

  private static void note(ExecutionData type, SortedSet<String> files) {
    if (type.hasHits()) {
      files.add(type.getName().substring(ROOT.length()).split("\\$")[0]);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    Class<?> known = name.startsWith(ROOT) ? findLoadedClass(name) : super.loadClass(name, resolve);
    if (known != null) {
      return known;
    }
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = name.matches(ROOT + "(sim|walk)\\..*") ? in.readAllBytes()
        : new Instrumenter(runtime).instrument(in, name);
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
