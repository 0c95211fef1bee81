package io.rafty.vertx.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.rafty.vertx.architecture.Uses.named;
import static io.rafty.vertx.architecture.Uses.names;
import static io.rafty.vertx.architecture.Uses.use;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lists what each package of the library may use besides its own classes. The patterns have the syntax of
 * {@link Uses#names}.
 */
final class Layers {

  private static final String API = ".* .spi.* .message.* .status.* .input.* .internal.protocol.raft.Quorum "
    + ".internal.storage.entries.* .internal.util.* .internal.health.conditions.* .internal.memory.* .internal.spi.* "
    + ".internal.storage.(FolderTypoDetector|InvisibleCharacterDetector|SnapshotLogCheck) "
    + ".internal.options.(Addresses|FixedLimits|HostNames|ShellSyntaxDetector) ";
  private static final String JDK = "java.. javax.. ";
  private static final String VERTX = "io.vertx.core.. ";
  private static final String BASE = API + JDK + VERTX;
  private static final String WEB = "io.vertx.ext.web.. ";
  private static final String HEADERS = "io.netty..(HttpHeaderNames|HttpHeaderValues|AsciiString) ";
  private static final String PARTS = ".internal.node.. .log.* .internal.storage.StorageLocation "
    + ".internal.storage.verify.* .http.* .internal.transport.security.* .internal.transport.wire.GroupName "
    + ".internal.server.* " + WEB;
  private static final String CLUSTER = BASE + ".cluster.* .shared.* .internal.node.Env .log.InMemory* "
    + ".internal.options.* .http.(PeerAddress|NameResolver) .internal.transport.wire.GroupName "
    + ".cluster.internal.group.* ";
  private static final String HTTP = BASE + WEB + HEADERS + ".internal.options.* io.netty.handler.codec.http.. ";
  private static final String EVENT_STREAMS =
    ".internal.transport.exchange.(RecentEvents|ServerSentEvents|SharedMessage|SlowReaders) ";
  private static final String STORED_DATA = ".log.* .internal.storage.verify.* .internal.storage.(FileReport|Finding) "
    + ".internal.storage.snapshots.SnapshotScan ";
  private static final String TOOL = BASE + STORED_DATA + ".internal.storage.snapshots.BackupReader .http.* "
    + ".internal.transport.security.* .internal.transport.wire.GroupName .internal.options.* picocli.. "
    + "io.vertx.ext.web.client.. ";
  private static final String DIRECTORY = CLUSTER + ".cluster.internal.directory.* .shared.internal.jobs.* ";

  /**
   * The internals of exported packages. From its exported package, each may use only values, interfaces and
   * exceptions.
   */
  private static final List<Row> CHILDREN = Stream.of(
    children(".internal.transport", HTTP + ".http.(MalformedMessageException|PeerAddress)",
      "security", "dns", "wire", "exchange", "link"),
    children(".internal.storage", BASE + ".log.Disk .internal.storage.*", "segments", "snapshots", "journal", "verify"),
    children(".shared.internal",
      BASE + ".internal.node.Env .log.InMemorySnapshots .internal.options.* .shared.(Candidacy|Election|FencedLock"
        + "|Map(Change|State)|Raft(Map|Semaphore)|Registration|Service(Instance|Registry)"
        + "|SharedData(Exception|Options)|Watch|Job|Job(Control|Run|Schedule|Status)|PeriodicJob|LockStatus)",
      "format", "state", "access", "maps", "locks", "services", "jobs"),
    children(".tool.internal", TOOL + ".tool.internal.migration.*", "terminal", "remote", "folder", "backup",
      "recovery"))
    .flatMap(List::stream).toList();

  private static final List<Row> PACKAGES = List.of(
    new Row(".*", BASE + ".internal.options.* .internal.storage.folders.*"),
    new Row(".internal.storage.folders.*", JDK + VERTX + ".internal.util.*"),
    new Row(".spi.*", BASE),
    new Row(".message.*", API + VERTX + "java.util.."),
    new Row(".status.*", API + VERTX + "java.util.. .internal.health.*"),
    new Row(".internal.health.*", BASE + ".internal.protocol.raft.AppliedState"),
    new Row(".internal.spi.*", BASE),
    new Row(".internal.util.*", "java.util.. com.fasterxml.jackson.core.. java.io.IOException "
      + "io.vertx.core.(Future|CompositeFuture|Promise|Completable|Handler|AsyncResult|Context)"),
    new Row(".input.*", BASE + "com.fasterxml.jackson.core.."),
    new Row(".internal.options.*", "java.(util|math|io|nio).. io.vertx.core.json.. io.vertx.core.(Vertx|VerticleBase)"),
    new Row(".internal.memory.*", "java.util.."),
    new Row(".internal.storage.entries.*", ".spi.(LogEntry|EntryType) java.util.* io.vertx.core.buffer.Buffer"),
    new Row(".internal.health.conditions.*", ".(NodeCondition|RaftEvent) .internal.util.Failures java.util.. "
      + "java.io.IOException io.vertx.core.json.JsonObject"),
    new Row(".internal.protocol..", API + "java.util.. io.vertx.core.buffer.Buffer"),
    new Row(".internal.node..",
      API + VERTX + "java.util.. .internal.protocol.. .internal.session.* .internal.health.*"),
    new Row(".internal.session.*", BASE + ".internal.health.*"),
    new Row(".log.*", BASE + ".internal.storage.."),
    new Row(".internal.storage.*", BASE + ".log.Disk"),
    new Row(".http.*", HTTP + ".internal.transport.."),
    new Row(".internal.server.*",
      BASE + PARTS + HEADERS + ".internal.transport.link.PeerLimits .internal.groups.ServerHealthConditions"),
    new Row(".service.*", BASE + WEB + ".service.. .http.* .internal.node.(Env|RunningHandler) " + EVENT_STREAMS
      + ".internal.transport.exchange.BodyMemory com.fasterxml.jackson.core.*"),
    new Row(".service.internal.loop.*", API + VERTX + "java.util.. .internal.health.* "
      + ".internal.node.(BulkWork|Env|LogLines|NodeContext) .internal.node.limits.(StateQuota|VoterQuotas) "
      + ".internal.node.snapshots.SnapshotPolicy "
      + ".internal.node.machine.(MachineHost|ParticipatingStateMachine|StateMachineParticipant|UpgradeSurvey)"),
    new Row(".service.internal.state.*", JDK + VERTX + ".service.internal.json.* .CommandFailedException "
      + ".internal.memory.ObjectSizes .internal.util.(Failures|Invariant) com.fasterxml.jackson.core.."),
    new Row(".service.internal.json.*", JDK + VERTX + ".Printable .internal.memory.ObjectSizes "
      + ".internal.util.ExceptionSafeCalls com.fasterxml.jackson.core.."),
    new Row(".service.internal.dump.*",
      JDK + ".Printable .service.internal.json.(Schema|CommandJson|SnapshotLayout) com.fasterxml.jackson.core.."),
    new Row(".internal.groups.*", BASE + ".internal.node.(Env|LogLines) .internal.node.loop.LocalNode .log.* "
      + ".internal.storage.verify.* .internal.transport.wire.GroupName .internal.protocol.raft.DerivedProtocolTimeout"),
    new Row(".kv.*", BASE + WEB + HEADERS + ".http.*"),
    new Row(".client.*", JDK + VERTX + HEADERS + ".http.* .internal.node.Env .internal.options.* .service.* "
      + ".internal.transport.wire.(CommandNumber|GroupName|RouteAnswer|RouteRequest) "
      + ".internal.transport.exchange.RouteExchange .internal.transport.security.* .internal.spi.AllFieldsMarker "
      + ".(Codec"
      + "|CommandFailedException|MemberRole|OverloadCause|RaftNode|RaftOptions|RejectedException|SecurityOptions"
      + "|RaftException|StateMachines|UnknownOutcomeException)"),
    new Row(".shared.*",
      BASE + ".shared.. .internal.node.Env .http.Statuses .log.InMemorySnapshots .internal.options.*"),
    new Row(".cluster.internal.group.*", CLUSTER + ".internal.node.repair.DataFolderRepairOperations"),
    new Row(".cluster.internal.directory.*", CLUSTER),
    new Row(".cluster.internal.shared.*", DIRECTORY),
    new Row(".cluster.internal.*", DIRECTORY + ".cluster.internal.shared.*"),
    new Row(".cluster.internal.vertx.*", DIRECTORY + ".cluster.internal.ClusterNode"),
    new Row(".cluster.internal.provider.*", JDK + VERTX + ".cluster.RaftClusterManager"),
    new Row(".cluster.*", CLUSTER + ".cluster.. .shared.internal.jobs.*"),
    new Row(".tool.*", TOOL + ".tool.."),
    new Row(".tool.internal.migration.*", BASE + STORED_DATA + ".internal.session.(MigratedCommand|SessionId)"),
    new Row(".metrics.*", API + VERTX + "java.util.. java.time.Duration io.micrometer.core.instrument.."),
    new Row(".health.*", API + VERTX + "java.util.. io.vertx.ext.healthchecks.."),
    new Row(".page.*", BASE + WEB + HEADERS + ".http.(Routes|Bodies|BrowserGate|SecretGate|Statuses) "
      + ".internal.node.Env " + EVENT_STREAMS),
    new Row(".testkit.internal.*", BASE + ".internal.node.Env .log.Disk .internal.transport.wire.WireMessageType"),
    new Row(".testkit.*", BASE + ".testkit.internal.* .internal.node..(Env|LocalNode) "
      + ".log.(Disk|FolderDisk|FileLog|FileSnapshots) .internal.storage.snapshots.SnapshotScan "
      + ".internal.storage.snapshots.BackupReader .internal.transport.wire.WireMessageType .service.internal.loop.*"));

  /**
   * The additional dependencies that individual classes may have beyond the row of their package. Only classes that are
   * listed here may use internals of Vert.x.
   */
  private static final List<Row> CLASSES = List.of(
    new Row(".http.IdempotencyKey", "io.vertx.ext.auth.User"),
    // these classes assemble a server from its parts
    new Row(".(RaftVerticle|RaftGroups) .cluster.internal.HttpHost", PARTS),
    new Row(".RaftNode", ".internal.server.NodeFactory"),
    new Row(".RaftGroups", ".internal.groups.(GroupCoordinator|DeployedGroup|ServerHealthConditions)"),
    new Row(".health.RaftMonitoring", WEB + ".http.Routes .metrics.RaftMeters(Options)? io.micrometer.."),
    // KeyReloader reports on the keys of a node, and Diagnosis waits for the node's next heartbeat
    new Row(".http.KeyReloader .status.Diagnosis", ".internal.node.loop.LocalNode .internal.node.(Env|LogLines)"),
    // the periodic jobs of a node report through that node, and delay its stop
    new Row(".shared.internal.jobs.JobMonitor", ".internal.node.loop.(LocalNode|HostedJobs)"),
    // these classes show the periodic jobs to operators
    new Row(".http.OperatorRoutes .page.ClusterPage", ".internal.node.loop.HostedJobs"),
    // these classes read a member's report, or contribute to it
    new Row("..(GroupCoordinator|PolledMeters|Overview|LeadCommand|PageLinks)",
      ".internal.health.*"),
    // the page tells its node where it is mounted
    new Row(".page.ClusterPage", ".internal.server.PageAddresses"),
    // these classes log what an application or its operator must correct
    new Row(".http.MissedBody .internal.transport.exchange.SlowReaders .internal.transport.exchange.MemoryLimit",
      ".internal.node.Env"),
    // connections and groups outlive the request in which they were created
    new Row(".http.HttpPeers .http.NameResolver .http.GroupRouter", ".internal.node.Env"),
    // an answer counts against the memory limit until it has been written into its frame
    new Row(".http.RouteService", ".internal.node.admission.QueuedAnswer"),
    // a route that has sent a command must not respond that nothing was changed
    new Row(".service.(ServiceNode|ServiceCall|HttpResponseWriter)",
      ".internal.transport.exchange.(RouteCommands|CallerKey)"),
    // the only class that asks the JVM about its garbage collections
    new Row(".internal.memory.JvmHeapMeter", "java.lang.management.*"),
    // the routes of a service may have their own error bodies
    new Row(".service.CustomErrorBody", ".internal.transport.exchange.ErrorBodyOverride"),
    // slow readers are counted by the routes, not by the node
    new Row(".metrics.NodeMeters", ".internal.transport.exchange.SlowReaders"),
    // these classes must tell a refused connection from a timeout, which does not prove that nothing listens
    new Row("..(ClientExchange|Inspection|RollCall)",
      "java.net.ConnectException io.netty.channel.ConnectTimeoutException"),
    // a node turns its snapshot into a backup
    new Row("..LocalNode", ".internal.storage.snapshots.BackupStream"),
    // a backup is read from a real folder
    new Row("..BackupReader", ".log.FolderDisk"),
    // a finding in the journal names the folder of the journal
    new Row(".internal.storage.verify.Verifier", ".log.Journal"),
    // the file of the markers needs the same atomic and private writes as the log
    new Row(".cluster.internal.MarkerFile", ".log.Disk"),
    new Row(".cluster.internal.group.MarkerStore", ".internal.node.loop.LocalNode"),
    // failing to open a socket does not prove that nothing listens either
    new Row("..MemberProbe", "io.netty.channel.ChannelException"),
    // the command "rafty log" reads and decodes log entries
    new Row("..(LogCommand|LogEntryFormatter)",
      ".internal.storage.journal.OfflineLogReader .internal.session.DecodedCommandEntry"),
    // a recovery completes the log of a group from the journal
    new Row("..DataFolder", ".internal.storage.journal.JournalFolder"),
    // a restore and a recovery write the entry that raises the numbers
    new Row(".tool.internal.(folder|backup|recovery).*", ".internal.session.NumberFloor"),
    // the command "rafty dump" reads and decodes snapshots
    new Row("..DumpCommand", ".internal.storage.snapshots.SnapshotDataStream .internal.session.SnapshotStateFinder "
      + ".service.internal.dump.*"),
    // VertxEnv needs internals for logging, tracing, noticing that a context closes, and timers without a delay
    new Row(".internal.node.VertxEnv", "java.io.PrintStream io.vertx.core.internal.logging.Logger* "
      + "io.vertx.core.internal.(ContextInternal|PromiseInternal|CloseFuture) io.netty.(channel|util.concurrent).*"),
    // these classes keep the order of their callers, as a node does
    new Row(".client.RaftClient .shared.internal.access.StateAccess", ".internal.node.CallsInOrder"),
    // these classes share the time of an event loop with the nodes
    new Row(".http.Bodies .internal.transport.exchange.ServerSentEvents .service.BrowserEventFeed",
      ".internal.node.(BulkWork|HttpWork)"),
    new Row("..(WorkSlicer|PacedSnapshotChunks|SharedDataThrottle|Sidecar)", ".internal.node.BulkWork"),
    new Row("..Sidecar", "io.vertx.core.internal..(VertxInternal|ContextInternal|VertxBootstrap|CloseFuture"
      + "|NameResolver) io.netty..(EventLoopGroup|Future)"),
    new Row("..HaBridge", "io.vertx.core.internal..(VertxInternal|DeploymentManager|DeploymentContext)"),
    // Vert.x loads a service provider through this interface
    new Row("..ManagerProvider", "io.vertx.core.internal.VertxBootstrap"),
    // these classes mark a buffer, access its array, or compose it of several arrays
    new Row("..RecreatableSnapshotChunk .internal.storage.entries.ArrayBackedBuffer "
      + ".service.internal.json.ReusedGenerator",
      "io.netty.buffer.* io.vertx.core.internal.buffer.BufferInternal"),
    // this class queues a task without waking its event loop
    new Row(".internal.util.WakeupBatcher", "io.netty.channel.* io.vertx.core.internal.ContextInternal"),
    // the JDK's ThreadLocal would cost several percent of a command's CPU time
    new Row(".service.internal.json.Reused(Parser|Generator) .service.CrossServiceReads .internal.node.RunningHandler "
      + ".internal.node.loop.StateMachineRequests",
      "io.netty.util.concurrent.FastThreadLocal"),
    // a command that has waited for its turn completes on the context of its caller
    new Row("..KeyPositions", "io.vertx.core.internal.(ContextInternal|PromiseInternal)"),
    // this class switches from the context of a request to the context of its port
    new Row("..ServerExchange", "io.vertx.core.internal.ContextInternal"),
    // this class must decode a path parameter exactly as the router does, also if it has invalid bytes
    new Row(".internal.transport.exchange.PathTemplate", "io.vertx.core.internal.net.RFC3986"),
    // only this class may need the optional kotlin-reflect
    new Row("..KotlinClasses", "kotlin.."),
    // this class parses IPv6 addresses, without resolving any name
    new Row(".internal.options.Addresses", "io.netty.util.NetUtil java.net.Inet6Address"),
    // these classes send DNS queries
    new Row("..(NameLookup|DnsExchange)",
      "io.netty.. io.vertx.core.internal..((Vertx|Context|Promise)Internal|NameResolver)"),
    // this class handles connections before Vert.x reports them
    new Row(".internal.server.EarlyTls", "io.netty.(buffer|channel|handler.ssl|util.concurrent).*"),
    // only these classes may need the optional module of the cluster manager
    new Row("..ClusterManager(Health|Meters|Page)", ".cluster.* .internal.node.Env"));

  private static final Predicate<String> ALWAYS = names("java.lang.* org.jspecify.annotations.Nullable "
    + "io.vertx.codegen.annotations.DataObject");
  private static final Predicate<String> INTERNALS = names("io.vertx..(impl|internal)..");

  private Layers() {
  }

  static Stream<ArchRule> rules() {
    List<Row> rows = Stream.concat(PACKAGES.stream(), CHILDREN.stream()).toList();
    return Stream.concat(rows.stream().map(Layers::rule), Stream.of(
      classes().should(ArchConditions.be(named(rows.stream().map(Row::users).collect(Collectors.joining(" ")))))
        .as("every package has a row in Layers"),
      noClasses().that(named(".internal.protocol..")).should(use(".(Log|Peer|PeersProvider|StateMachine|RaftNode"
        + "|ChunkSource|RaftVerticle|InProcessPeers|TypedNode) .spi.(Log|Peer|PeersProvider|SnapshotStore"
        + "|RaftRequests) .internal.spi.* java.util.(concurrent|logging|jar|zip).. java.util.Timer*"))
        .as("the protocol has no I/O and no threads"),
      noClasses().that(named(".internal.protocol.raft.*")).should(use(".internal.protocol.* "
        + ".internal.protocol.members.*"))
        .as("Raft does not know who manages its members"),
      noClasses().that(named(".internal.protocol.* .internal.node..")).should(use("a part of the members", (user,
        used) ->
        used.contains(".internal.protocol.members.") && !used.endsWith(".MemberManager")))
        .as("the members are behind one entry class"),
      noClasses().that(named(".internal.node..")).should(use("java.util.concurrent.locks.. "
        + "java.util.concurrent.(Concurrent*|*Queue|*Deque|CountDownLatch|Semaphore)"))
        .as("a node has one thread")));
  }

  /**
   * Returns a row for each subpackage. A subpackage may use the {@code allowed} patterns, and the subpackages that are
   * listed before it.
   */
  private static List<Row> children(String parent, String allowed, String... names) {
    List<String> packages = Stream.of(names).map(name -> parent + "." + name + ".*").toList();
    return IntStream.range(0, names.length)
      .mapToObj(at -> new Row(packages.get(at), allowed + " " + String.join(" ", packages.subList(0, at)))).toList();
  }

  private static ArchRule rule(Row row) {
    return noClasses().that(named(row.users())).should(use("more", (user, used) -> !mayUse(row, user, used)))
      .as(Uses.ROOT + row.users() + " uses only what its row in Layers allows");
  }

  private static boolean mayUse(Row row, JavaClass user, String used) {
    return ALWAYS.test(used) || row.isUser().test(used) || (row.allows().test(used) && !INTERNALS.test(used))
      || CLASSES.stream().anyMatch(more -> more.isUser().test(user.getName()) && more.allows().test(used));
  }

  private record Row(String users, Predicate<String> isUser, Predicate<String> allows) {

    Row(String users, String allowed) {
      this(users, names(users), names(allowed));
    }
  }
}
