package io.rafty.vertx;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The classes that each package of the library may use, imported or by their full names. A package that is not listed
 * breaks the rule, so a new one starts with a row here.
 */
final class ImportTable {

  private static final String API = "io\\.rafty\\.vertx\\.(spi\\.|message\\.|status\\.|input\\.|quorum\\.)?"
    + "[A-Z][\\w.]*|io\\.rafty\\.vertx\\.options\\.(FixedLimits|Hosts)(\\.\\w+)?";
  private static final String PARTS_OF_API = "io\\.rafty\\.vertx\\.(spi\\.)?(Log|Peer|PeersProvider|StateMachine"
    + "|RaftNode|SnapshotStore|ChunkSource|RaftVerticle|RaftRequests|InProcessPeers|TypedNode|TypedStateMachine)";
  private static final String JDK = "javax?\\..*";
  private static final String CORE = "io\\.vertx\\.core\\..*";
  private static final String OPTIONS = "io\\.rafty\\.vertx\\.options\\..*";
  private static final String HEADERS = "io\\.netty\\.handler\\.codec\\.http\\.HttpHeader(Names|Values)";
  private static final String PARTS = "io\\.rafty\\.vertx\\.(node|log|http|server|warmup)\\..*"
    + "|io\\.vertx\\.ext\\.web\\..*";
  private static final String NOT_PUBLIC = "io\\.vertx\\..*\\b(impl|internal)\\..*";
  private static final String ANY_ORDER = "\\b((Set|Map|List)\\s*\\.\\s*copyOf"
    + "|(Set|Map)\\s*\\.\\s*(of|ofEntries)|Collectors\\s*\\.\\s*(toSet|toUnmodifiableSet|toUnmodifiableMap))\\b";

  /** The classes that a package may use, and the exceptions among them. */
  private record Row(String allowed, String except) {
  }

  private static final Map<String, Row> TABLE = Map.of(
    "io.rafty.vertx.shared", new Row(API
      + "|io\\.rafty\\.vertx\\.(shared\\..*|node\\.Env(\\.\\w+)?|http\\.Statuses|log\\.InMemorySnapshots)|" + JDK
      + "|" + CORE + "|" + OPTIONS, NOT_PUBLIC),
    "io.rafty.vertx", new Row(API + "|" + JDK + "|" + CORE + "|" + OPTIONS, NOT_PUBLIC),
    "io.rafty.vertx.protocol", new Row(API + "|io\\.rafty\\.vertx\\.protocol\\..*|java\\.util\\..*"
      + "|io\\.vertx\\.core\\.buffer\\.Buffer", PARTS_OF_API + "|java\\.util\\.(concurrent|logging|jar|zip)\\..*"
      + "|java\\.util\\.Timer(Task)?"),
    "io.rafty.vertx.node", new Row(API + "|io\\.rafty\\.vertx\\.(node|protocol|session|divergence)\\..*"
      + "|java\\.util\\..*|" + CORE,
      NOT_PUBLIC + "|java\\.util\\.concurrent\\.(locks\\..*|Concurrent\\w+|\\w*Queue|\\w*Deque"
        + "|CountDownLatch|Semaphore)"),
    "io.rafty.vertx.session", new Row(API + "|io\\.rafty\\.vertx\\.(session|divergence)\\..*|" + JDK + "|" + CORE,
      NOT_PUBLIC),
    "io.rafty.vertx.log", new Row(API + "|io\\.rafty\\.vertx\\.log\\..*|" + JDK + "|" + CORE, NOT_PUBLIC),
    "io.rafty.vertx.http", new Row(API + "|io\\.rafty\\.vertx\\.http\\..*|" + JDK + "|" + CORE
      + "|io\\.vertx\\.ext\\.web\\..*|io\\.netty\\.handler\\.codec\\.http\\..*|" + OPTIONS, NOT_PUBLIC),
    "io.rafty.vertx.tool", new Row(API + "|io\\.rafty\\.vertx\\.(tool|log|http|options)\\..*|" + JDK + "|" + CORE
      + "|picocli\\..*|io\\.vertx\\.ext\\.web\\.client\\..*", NOT_PUBLIC),
    "io.rafty.vertx.client", new Row("io\\.rafty\\.vertx\\.(Codec|CommandFailedException|MemberRole|RaftNode"
      + "|RaftOptions|RejectedException|SecurityOptions|StateMachines|UnknownOutcomeException"
      + "|client\\..*|http\\..*|node\\.Env)(\\.\\w+)?|" + JDK + "|" + CORE + "|" + OPTIONS + "|" + HEADERS, NOT_PUBLIC),
    "io.rafty.vertx.kv", new Row(API + "|io\\.rafty\\.vertx\\.(kv|http)\\..*|" + JDK + "|" + CORE
      + "|io\\.vertx\\.ext\\.web\\..*|" + HEADERS, NOT_PUBLIC));

  /** The same for packages that several others use. */
  private static final Map<String, Row> SUPPORT = Map.of("io.rafty.vertx.options",
    new Row("java\\.(util|math)\\..*|io\\.vertx\\.core\\.json\\..*|io\\.rafty\\.vertx\\.options\\..*", NOT_PUBLIC),
    "io.rafty.vertx.tool.migration", new Row(API + "|io\\.rafty\\.vertx\\.((tool\\.migration|log)\\..*"
      + "|session\\.(MigratedCommand|SessionId))|" + JDK + "|" + CORE, NOT_PUBLIC),
    "io.rafty.vertx.input", new Row(API + "|" + JDK + "|" + CORE + "|com\\.fasterxml\\.jackson\\.core\\..*",
      NOT_PUBLIC),
    "io.rafty.vertx.quorum", new Row("io\\.rafty\\.vertx\\.Configuration|java\\.util\\..*", NOT_PUBLIC),
    "io.rafty.vertx.spi", new Row(API + "|" + JDK + "|" + CORE, NOT_PUBLIC),
    "io.rafty.vertx.status", new Row(API + "|io\\.rafty\\.vertx\\.divergence\\..*|java\\.util\\..*|" + CORE,
      NOT_PUBLIC),
    "io.rafty.vertx.divergence", new Row(API + "|io\\.rafty\\.vertx\\.divergence\\..*|" + JDK + "|" + CORE,
      NOT_PUBLIC),
    "io.rafty.vertx.message", new Row(API + "|java\\.util\\..*|" + CORE, NOT_PUBLIC),
    "io.rafty.vertx.server", new Row(API + "|" + PARTS + "|" + JDK + "|" + CORE + "|" + HEADERS, NOT_PUBLIC),
    "io.rafty.vertx.warmup", new Row(API + "|io\\.rafty\\.vertx\\.(warmup\\..*|node\\.(Env|LocalNode)(\\.\\w+)?"
      + "|log\\.InMemoryLog|http\\.(WireCodec|MessageKind))|java\\.util\\..*|" + CORE, NOT_PUBLIC));

  /** The same for monitoring, which also uses optional dependencies. */
  private static final Map<String, Row> MONITORING = Map.of(
    "io.rafty.vertx.metrics", new Row(API + "|io\\.rafty\\.vertx\\.metrics\\..*|java\\.util\\..*"
      + "|java\\.time\\.Duration|" + CORE + "|io\\.micrometer\\.core\\.instrument\\..*", NOT_PUBLIC),
    "io.rafty.vertx.health", new Row(API + "|io\\.rafty\\.vertx\\.health\\..*|java\\.util\\..*|" + CORE
      + "|io\\.vertx\\.ext\\.healthchecks\\..*", NOT_PUBLIC),
    "io.rafty.vertx.page", new Row(API + "|io\\.rafty\\.vertx\\.http\\.Routes"
      + "|io\\.rafty\\.vertx\\.(page\\..*|http\\.(Bodies|BrowserGate|Statuses)"
      + "|node\\.Env)|" + JDK + "|" + CORE + "|io\\.vertx\\.ext\\.web\\..*|" + HEADERS, NOT_PUBLIC));

  /** The same for the test kit, and the base that it shares with the simulator. */
  private static final Map<String, Row> TESTING = Map.of(
    "io.rafty.vertx.sim", new Row(API + "|io\\.rafty\\.vertx\\.(sim\\..*|node\\.Env|log\\.Disk)|" + JDK + "|" + CORE,
      NOT_PUBLIC),
    "io.rafty.vertx.sim.story", new Row(JDK, NOT_PUBLIC),
    "io.rafty.vertx.testkit", new Row(API + "|io\\.rafty\\.vertx\\.((testkit|sim)\\..*|node\\.LocalNode"
      + "|log\\.File(Log|Snapshots)|http\\.(WireCodec|MessageKind))|" + JDK + "|" + CORE, NOT_PUBLIC));

  /** The same for the cluster manager, whose parts use only those before them. */
  private static final Map<String, Row> CLUSTER = Map.of(
    "io.rafty.vertx.cluster.internal.group", ofCluster("group\\..*"),
    "io.rafty.vertx.cluster.internal.directory", ofCluster("(group|directory)\\..*"),
    "io.rafty.vertx.cluster.internal.shared", ofCluster("(group|directory|shared)\\..*"),
    "io.rafty.vertx.cluster.internal", ofCluster("(group|directory|shared)\\..*"),
    "io.rafty.vertx.cluster.internal.vertx", ofCluster("(group|directory|vertx)\\..*|ClusterNode"),
    "io.rafty.vertx.cluster", ofCluster(".*"));

  /** The classes of the API that put the parts together. */
  private static final List<String> COMPOSERS = List.of("RaftNode", "RaftVerticle", "RaftGroups");

  private static final Pattern NAMED = Pattern.compile(
    "(?<![\\w.])(?:javax?|io|org|com|net|jdk|sun)(?:\\.[a-z]\\w*)+\\.[A-Z]\\w*(?:\\.[A-Z]\\w*)?");

  /**
   * Internal classes of Vert.x that the binding of nodes and clients may use: loggers, the tracer, and the end of a
   * context. {@code EarlyTls} also uses Netty, to handle connections before Vert.x reports them, and {@code
   * ReproducibleChunk} to mark a buffer. {@code NameLookup} asks DNS through Netty.
   */
  private static final String OF_VERTX = "io\\.vertx\\.core\\.internal\\.(logging\\.Logger(Factory)?|ContextInternal)";
  /** Only these three classes may need the optional module of the cluster manager. */
  private static final String MANAGER = "io\\.rafty\\.vertx\\.(cluster\\.[A-Z].*|node\\.Env)";
  private static final Map<String, String> BINDINGS = Map.of("VertxEnv", OF_VERTX, "HttpHost", PARTS,
    "Sidecar", "io\\.vertx\\.core\\.internal\\.((Vertx|Context)Internal|VertxBootstrap)",
    "ClusterManagerHealth", MANAGER, "ClusterManagerMeters", MANAGER, "ClusterManagerPage", MANAGER,
    "HaBridge", "io\\.vertx\\.core\\.internal\\.VertxInternal",
    "ReproducibleChunk", "io\\.netty\\.buffer\\.\\w+|io\\.vertx\\.core\\.internal\\.buffer\\.BufferInternal",
    "NameLookup", "io\\.netty\\..*|io\\.vertx\\.core\\.internal\\.(Vertx|Context)Internal",
    "EarlyTls", "io\\.netty\\.(buffer|channel|handler\\.ssl)\\.\\w+");

  private ImportTable() {
  }

  private static Row ofCluster(String internal) {
    return new Row(API + "|io\\.rafty\\.vertx\\.(cluster\\.([A-Z].*|internal\\.(" + internal + "))|shared\\..*"
      + "|node\\.Env(\\.\\w+)?|log\\.InMemory\\w+|http\\.(PeerAddress|NameResolver|GroupName))|" + JDK + "|" + CORE
      + "|" + OPTIONS, NOT_PUBLIC);
  }

  static List<String> check(SourceFile file) {
    Row row = Stream.of(TABLE, SUPPORT, MONITORING, TESTING, CLUSTER).map(table -> table.get(file.packageName()))
      .filter(Objects::nonNull).findAny().orElse(null);
    if (row == null) {
      return List.of(file.path() + ":1: package '" + file.packageName() + "' has no row in " + ImportTable.class);
    }
    boolean composer = file.packageName().equals("io.rafty.vertx") && COMPOSERS.contains(file.typeName());
    List<String> broken = new ArrayList<>();
    Matcher named = NAMED.matcher(file.code());
    while (named.find()) {
      String name = named.group();
      boolean known = name.matches(row.allowed()) || composer && name.matches(PARTS)
        || name.equals("org.jspecify.annotations.Nullable");
      boolean bound = name.matches(BINDINGS.getOrDefault(file.typeName(), ""));
      if (!bound && (!known || name.matches(row.except()))) {
        broken.add(file.at(named.start()) + ": " + file.packageName() + " must not use " + name);
      }
    }
    if (file.packageName().equals("io.rafty.vertx.protocol")) {
      broken.addAll(TidyRules.found(file, file.code(), Pattern.compile(ANY_ORDER), "differs from run to run"));
    }
    return broken;
  }
}
