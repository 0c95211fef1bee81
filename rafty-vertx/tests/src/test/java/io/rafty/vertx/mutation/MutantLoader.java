package io.rafty.vertx.mutation;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.protocol.raft.AppliedState;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.PlainNodes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Loads mutated classes, with their packages and those that use these. All other classes stay warm. */
final class MutantLoader extends ClassLoader {

  /** The types that clients of shared data use: only interfaces, records, options and exceptions. */
  private static final Pattern SEEN_BY_CLIENTS = Pattern.compile("io\\.rafty\\.vertx\\.shared\\.(Candidacy|Election"
    + "|FencedLock|MapChange|MapState|RaftMap|RaftSemaphore|Registration|Service(Instance|Registry)"
    + "|SharedData(Options|Exception)|Watch)(\\$.*)?");

  /** The subject of a class is its package with all subpackages, except those that the API also uses. */
  private static final Pattern SUBJECT = Pattern.compile(
    "io\\.rafty\\.vertx\\.((internal\\.)?(storage\\.entries|storage\\.folders|health\\.conditions|\\w+))\\..*");

  /** For each subject, the others that use it. The cluster manager's package also holds its simulation. */
  private static final Map<String, List<String>> USERS = Map.of(
    "internal.protocol", List.of("internal.node", "explore"),
    "internal.session", List.of("internal.node"),
    "internal.storage", List.of("log"), "log", List.of("internal.storage"),
    "internal.transport", List.of("http"), "http", List.of("internal.transport"),
    "service", List.of("scenario"));

  private static final List<String> WHOLE_NODE = List.of("internal.protocol", "internal.session", "log", "shared");

  private final Map<String, byte[]> mutated;
  private final List<String> ownSubjects;

  /** Without a mutated class, it loads the whole node again. */
  MutantLoader(Map<String, byte[]> mutated) {
    super(MutantLoader.class.getClassLoader());
    this.mutated = mutated;
    this.ownSubjects = (mutated.isEmpty() ? WHOLE_NODE.stream() : mutated.keySet().stream().map(MutantLoader::subject))
      .flatMap(changed -> Stream.concat(Stream.of(changed), USERS.getOrDefault(changed, List.of()).stream()))
      .distinct().toList();
  }

  /** Returns the name itself for a class outside the packages of the library. */
  private static String subject(String className) {
    Matcher subject = SUBJECT.matcher(className);
    return subject.matches() ? subject.group(1) : className;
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
    boolean shared = name.startsWith(Env.class.getName()) || name.startsWith(Disk.class.getName())
      || name.equals(AppliedState.Cure.class.getName()) || SEEN_BY_CLIENTS.matcher(name).matches();
    return name.startsWith(PlainNodes.class.getName()) || (!shared && ownSubjects.contains(subject(name)));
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
