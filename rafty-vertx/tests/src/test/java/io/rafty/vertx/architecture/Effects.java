package io.rafty.vertx.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.rafty.vertx.architecture.Uses.member;
import static io.rafty.vertx.architecture.Uses.named;
import static io.rafty.vertx.architecture.Uses.use;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import java.util.stream.Stream;

/**
 * Rules for which classes may read a clock, draw a random number, log or use reflection. A simulator can replay only
 * what it controls.
 */
final class Effects {

  /**
   * The classes that give nodes, clients and the program a real clock and real randomness. All other code gets time and
   * randomness from these classes.
   */
  private static final String ENVIRONMENT =
    ".internal.node.VertxEnv .cluster.RaftClusterManager .cluster.internal.HttpHost "
      + ".tool.internal.terminal.ToolContext";
  /** The classes whose random values must be unpredictable, even for somebody who knows a seed. */
  private static final String SECRETS = ".http.Handshake .internal.transport.dns.DnsExchange .client.RaftClient "
    + ".internal.session.KeyDigests";
  /** The class that serializes objects of any class, as Vert.x requires for the maps of a cluster manager. */
  private static final String ANY_OBJECT = ".cluster.internal.vertx.Serialization";

  /** The classes that use reflection to read the types that an application has declared. */
  private static final String RECORDS =
    ".service.internal.json.(TypeSerializers|ObjectSerializer|ClassLayout|KotlinClasses|Generics|FieldMembers"
    + "|JacksonAnnotations?|JacksonPlaces|ValueClasses|KotlinDefaults|SerializationSettings|PolymorphicSerializer) "
    + ".service.internal.json.(OrderedMap|ShownField|SkippedChecks) .service.RouteSerializers "
    + ".internal.session.StateMachineReuseDetector "
    + ".service.(ServiceTypeMetadata|CellSerializer|OutputType|RequestHandlerRegistry|Service) "
    + ".service.internal.state.(AllowedStateTypes|IndexKeys|StateCollectionSerializer)";

  static final ArchRule CLOCK = noClasses().that(not(named(ENVIRONMENT)))
    .should().accessTargetWhere(member("java.lang.System.(nanoTime|currentTimeMillis).*|java.time.\\w+.now\\(.*"
      + "|java.time.Clock.system.*"))
    .as("only the environment reads a clock");

  static final ArchRule HEAP = noClasses().that(not(named(".internal.memory.HeapShare")))
    .should().accessTargetWhere(member("java.lang.Runtime.maxMemory.*"))
    .as("the heap is divided in one place");

  static final ArchRule RANDOMNESS = noClasses().that(not(named(ENVIRONMENT + " " + SECRETS)))
    .should().accessTargetWhere(member("java.util.(Splittable)?Random.<init>\\(\\)|java.lang.Math.random.*"
      + "|.*\\.randomUUID\\(.*|java.util.random.RandomGenerator.(getDefault|of)\\(.*"
      + "|java.util.Collections.shuffle\\([^,]*|java.security.SecureRandom\\..*"))
    .orShould(use("java.util.concurrent.ThreadLocalRandom"))
    .as("only the environment is random without a seed");

  static final ArchRule TIMERS = noClasses().that(named(".internal.node.. "
    + ".internal.protocol..").and(not(named(ENVIRONMENT))))
    .should().accessTargetWhere(member(".*\\.(setTimer|setPeriodic|timer)\\(.*"))
    .as("only the environment starts the timers of a node");

  static final ArchRule PAUSES = noClasses().that(not(named(".internal.node.LoopBudget")))
    .should().accessTargetWhere(member(".*\\.afterNetwork\\(.*"))
    .as("only the budget of an event loop decides when work waits for the network");

  /** {@code Peers} and {@code RequestTable} are exempt, because they only react to a rejection for overload. */
  static final ArchRule OVERLOAD = noClasses()
    .that(named(".internal.node..").and(not(named(".internal.node.admission.* ..(Peers|RequestTable)"))))
    .should().accessTargetWhere(member(".*\\$Reason\\.OVERLOADED|.*\\.OverloadCause\\.LOAD"))
    .as("only one package decides that a node is overloaded");

  static final ArchRule ORDER = noClasses().that(named(".internal.protocol.."))
    .should().accessTargetWhere(member("java.util.((Set|Map|List).copyOf|(Set|Map).(of|ofEntries)"
      + "|stream.Collectors.(toSet|toUnmodifiableSet|toUnmodifiableMap))\\(.*"))
    .as("the protocol has no collection whose order differs from run to run");

  static final ArchRule LOGGERS = noClasses().that(not(named(".internal.node.VertxEnv .tool.* "
    + ".tool.internal.terminal.ToolContext")))
    .should().accessTargetWhere(member("java.lang.System.(getLogger\\(.*|out|err)|.*\\.printStackTrace\\(.*"))
    .orShould(use("java.lang.System$Logger *..LoggerFactory java.util.logging.. org.slf4j.. org.apache.log*.."))
    .as("nothing bypasses the log lines of a node");

  static final ArchRule REFLECTION = noClasses().that(not(named(ANY_OBJECT + " " + RECORDS)))
    .should().accessTargetWhere(member("java.lang.Class.forName\\(.*")).orShould(use("java.lang.reflect.."))
    .as("the library uses no reflection");

  static final ArchRule SERIALIZATION = noClasses().that(not(named(ANY_OBJECT)))
    .should().accessTargetWhere(member(".*\\.readObject\\(.*"))
    .orShould(use("java.io.Object(Input|Output)(Stream|Filter) java.beans.XML* java.rmi.. *..SerializationUtils"))
    .orShould(ArchConditions.be(DescribedPredicate.describe("serializable by its own declaration", type ->
      type.getRawInterfaces().stream().anyMatch(named("java.io.(Serializable|Externalizable)"))
        || type.tryGetMethod("readObject").isPresent())))
    .as("input never chooses a class");

  /** The classes that look only at the direct cause of an exception. */
  private static final String DIRECT_CAUSE = ".FolderSnapshotException .log.FolderDisk .http.(HttpPeer|HttpPeers) "
    + "..(ClientExchange|Sidecar|BrowserEventStream|PendingWorkCheck|TransactionalServiceStateMachine|ClassLayout"
    + "|ShownField|IndexMaintainer|StoredDataMonitor|OutdatedServerException|CommandHandlerOutcome|MemberProbe|Reply) "
    + ".testkit.*";

  static final ArchRule CAUSES = noClasses().that(not(named(".internal.util.Failures .Printable " + DIRECT_CAUSE)))
    .should().accessTargetWhere(member(".*\\.(getCause|getSuppressed)\\(.*"))
    .as("causes are followed only through Failures, because they may form a cycle");

  static final ArchRule LABELS = noClasses().that(not(named(".metrics.MeterSet")))
    .should().accessTargetWhere(member("io.micrometer\\..*\\.(of|and|tags?)\\(.*java.lang.String.*"))
    .as("the labels of meters are made printable in one place");

  static final ArchRule HASHES = noClasses().that(named(".service.internal.json.(Set|Map|List)Serializer"))
    .should(use("java.util.(HashSet|LinkedHashSet|LinkedHashMap)"))
    .as("decoded sets and maps come from KeyOrder, because a caller can choose hash codes");

  private Effects() {
  }

  static Stream<ArchRule> rules() {
    return Stream.of(CLOCK, HEAP, RANDOMNESS, TIMERS, PAUSES, OVERLOAD, ORDER, LOGGERS, REFLECTION, SERIALIZATION,
      CAUSES, LABELS, HASHES);
  }
}
