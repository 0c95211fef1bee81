package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.PlainNodes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.regex.Pattern;

/** Loads the packages node, protocol, log and those above them again, with some classes mutated. */
final class MutantLoader extends ClassLoader {

  /** The types that clients of shared data use: only interfaces, records, options and exceptions. */
  private static final Pattern SEEN_BY_CLIENTS = Pattern.compile("io\\.rafty\\.vertx\\.shared\\.(Candidacy|Election"
    + "|FencedLock|MapChange|MapState|RaftMap|RaftSemaphore|Registration|Service(Instance|Registry)"
    + "|SharedData(Options|Exception)|Watch)(\\$.*)?");

  private static final String ON_TOP = "io.rafty.vertx.shared.";

  /** The cluster manager is loaded again together with its simulation, and with nothing else. */
  private static final String MANAGER = "io.rafty.vertx.cluster.";

  private final Map<String, byte[]> mutated;
  /**
   * No lower package depends on the top one. If only that one is mutated, the others are not loaded again, and stay
   * warm.
   */
  private final boolean onTop;

  MutantLoader(Map<String, byte[]> mutated) {
    super(MutantLoader.class.getClassLoader());
    this.mutated = mutated;
    this.onTop = !mutated.isEmpty() && mutated.keySet().stream().allMatch(name -> name.startsWith(ON_TOP));
  }

  /** Nodes made of the mutated code. */
  static Nodes nodes(Map<String, byte[]> mutated) {
    return ServiceLoader.load(Nodes.class, new MutantLoader(mutated)).findFirst().orElseThrow();
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    if (!isOwn(name)) {
      return super.loadClass(name, resolve);
    }
    byte[] bytes = mutated.containsKey(name) ? mutated.get(name) : original(name);
    return defineClass(name, bytes, 0, bytes.length);
  }

  /** Types that both class loaders use must be loaded only once. */
  private boolean isOwn(String name) {
    if (mutated.keySet().stream().anyMatch(changed -> changed.startsWith(MANAGER))) {
      return name.startsWith(MANAGER);
    }
    boolean shared = name.startsWith(Env.class.getName()) || name.startsWith(Disk.class.getName())
      || SEEN_BY_CLIENTS.matcher(name).matches();
    return name.startsWith(PlainNodes.class.getName())
      || (!shared && (name.startsWith(ON_TOP)
      || !onTop && name.matches("io\\.rafty\\.vertx\\.(node|protocol|quorum|log|session|explore)\\..*")));
  }

  static byte[] original(String name) throws ClassNotFoundException {
    try (InputStream in = MutantLoader.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
