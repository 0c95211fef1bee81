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

  private static final String API = ".* .spi.* .message.* .status.* .input.. .quorum.* .entries.* .safecalls.* "
    + ".conditions.* .memory.* .builtin.* .options.(Addresses|FixedLimits|HostNames|ShellSyntaxDetector) ";
  private static final String JDK = "java.. javax.. ";
  private static final String VERTX = "io.vertx.core.. ";
  private static final String BASE = API + JDK + VERTX + ".eventloop.* ";
  private static final String WEB = "io.vertx.ext.web.. ";
  private static final String HEADERS = "io.netty..(HttpHeaderNames|HttpHeaderValues|AsciiString) ";
  private static final String PARTS = ".node.. .log.* .log.files.StorageLocation .log.snapshots.BackupStream "
    + ".log.verify.* .http.* .http.access.* .http.wire.GroupName .server.* " + WEB;
  private static final String CLUSTER = BASE + ".cluster.* .shared.* .node.Env .log.InMemory* .options.* "
    + ".http.(PeerAddress|NameResolver) .http.wire.GroupName .cluster.internal.group.* ";
  private static final String HTTP = BASE + WEB + HEADERS + ".options.* io.netty.handler.codec.http.. ";
  private static final String STORED_DATA = ".log.* .log.verify.* .log.files.(FileReport|Finding) "
    + ".log.snapshots.SnapshotScan ";
  private static final String TOOL = BASE + STORED_DATA + ".backup.* .http.* .http.keys.* .http.wire.GroupName "
    + ".options.* picocli.. io.vertx.ext.web.client.. ";
  private static final String DIRECTORY = CLUSTER + ".cluster.internal.directory.* .shared.jobs.* ";

  /**
   * The subpackages of exported packages. From its parent package, a subpackage may use only values, interfaces and
   * exceptions.
   */
  private static final List<Row> CHILDREN = Stream.of(
    children(".http", HTTP + ".http.(MalformedMessageException|PeerAddress)",
      "access", "keys", "dns", "wire", "exchange", "link", "events"),
    children(".log", BASE + ".log.Disk", "files", "segments", "snapshots", "journal", "verify"),
    children(".shared", BASE + ".node.Env .log.InMemorySnapshots .options.* .shared.(Candidacy|Election|FencedLock"
        + "|Map(Change|State)|Raft(Map|Semaphore)|Registration|Service(Instance|Registry)"
        + "|SharedData(Exception|Options)|Watch|Job|Job(Control|Run|Schedule|Status)|PeriodicJob|LockStatus)",
      "format", "state", "access", "maps", "locks", "services", "jobs"),
    children(".tool", TOOL + ".tool.migration.*", "terminal", "remote", "folder", "backup", "recovery"))
    .flatMap(List::stream).toList();

  private static final List<Row> PACKAGES = List.of(
    new Row(".*", BASE + ".options.* .folders.*"),
    new Row(".folders.*", JDK + VERTX + ".safecalls.*"),
    new Row(".spi.*", BASE),
    new Row(".message.*", API + VERTX + "java.util.."),
    new Row(".status.*", API + VERTX + "java.util.. .divergence.* .report.*"),
    new Row(".report.*", API + VERTX + "java.util.. .divergence.StateFingerprint .protocol.raft.AppliedState"),
    new Row(".input..", BASE + "com.fasterxml.jackson.core.."),
    new Row(".options.*", "java.(util|math|io|nio).. io.vertx.core.json.. io.vertx.core.(Vertx|VerticleBase)"),
    new Row(".memory.*", "java.util.."),
    new Row(".builtin.*", "java.util.Optional"),
    new Row(".batching.*", ".builtin.* .message.* io.vertx.core.(Future|Handler)"),
    new Row(".entries.*", ".spi.(LogEntry|EntryType) java.util.* io.vertx.core.buffer.Buffer"),
    new Row(".conditions.*", ".(NodeCondition|RaftEvent) .safecalls.Failures java.util.. java.io.IOException "
      + "io.vertx.core.json.JsonObject"),
    new Row(".safecalls.*",
      "java.util.. io.vertx.core.(Future|CompositeFuture|Promise|Completable|Handler|AsyncResult)"),
    new Row(".eventloop.*", "java.util.. io.vertx.core.(Context|Handler)"),
    new Row(".quorum.*", ".(Configuration|Member|MemberRole) java.util.."),
    new Row(".protocol..", API + "java.util.. io.vertx.core.buffer.Buffer"),
    new Row(".node..", API + VERTX + "java.util.. .protocol.. .session.* .divergence.* .eventloop.* .batching.* "
      + ".transaction.* .report.*"),
    new Row(".session.*", BASE + ".divergence.* .transaction.*"),
    new Row(".transaction.*", BASE),
    new Row(".divergence.*", BASE),
    new Row(".log.*", BASE + ".log.."),
    new Row(".backup.*", BASE + ".log.(Disk|FolderDisk) .log.snapshots.SnapshotScan"),
    new Row(".http.*", HTTP + ".http.. .batching.*"),
    new Row(".server.*", BASE + PARTS + HEADERS + ".http.link.PeerLimits .groups.ServerHealthConditions"),
    new Row(".service.*", BASE + WEB + ".service.. .transaction.* .http.* .http.events.* .node.(Env|RunningHandler) "
      + ".http.exchange.BodyMemory com.fasterxml.jackson.core.*"),
    new Row(".service.loop.*", API + VERTX + "java.util.. .node.. .protocol.. .session.* .transaction.* .report.*"),
    new Row(".service.state.*", JDK + VERTX + ".service.json.* .CommandFailedException .memory.ObjectSizes "
      + ".safecalls.Failures com.fasterxml.jackson.core.."),
    new Row(".service.json.*", JDK + VERTX + ".Printable .memory.ObjectSizes .safecalls.ExceptionSafeCalls "
      + "com.fasterxml.jackson.core.."),
    new Row(".service.dump.*", JDK + ".Printable .service.json.(Schema|CommandJson|SnapshotLayout) "
      + "com.fasterxml.jackson.core.."),
    new Row(".groups.*", BASE + ".node.(Env|LogLines) .node.loop.LocalNode .log.* .log.verify.* .http.wire.GroupName "
      + ".protocol.raft.DerivedProtocolTimeout"),
    new Row(".kv.*", BASE + WEB + HEADERS + ".http.* .transaction.MeasuredStateMachine"),
    new Row(".client.*", JDK + VERTX + HEADERS + ".http.* .node.Env .options.* .service.* "
      + ".http.wire.(CommandNumber|GroupName|RouteAnswer|RouteRequest) .http.exchange.RouteExchange .http.keys.* "
      + ".transaction.AllFieldsMarker .(Codec"
      + "|CommandFailedException|MemberRole|OverloadCause|RaftNode|RaftOptions|RejectedException|SecurityOptions"
      + "|RaftException|StateMachines|UnknownOutcomeException)"),
    new Row(".shared.*", BASE + ".shared.. .node.Env .http.Statuses .log.InMemorySnapshots .options.*"),
    new Row(".cluster.internal.group.*", CLUSTER + ".node.repair.DataFolderRepairOperations"),
    new Row(".cluster.internal.directory.*", CLUSTER),
    new Row(".cluster.internal.shared.*", DIRECTORY),
    new Row(".cluster.internal.*", DIRECTORY + ".cluster.internal.shared.*"),
    new Row(".cluster.internal.vertx.*", DIRECTORY + ".cluster.internal.ClusterNode"),
    new Row(".cluster.internal.provider.*", JDK + VERTX + ".cluster.RaftClusterManager"),
    new Row(".cluster.*", CLUSTER + ".cluster.. .shared.jobs.*"),
    new Row(".tool.*", TOOL + ".tool.."),
    new Row(".tool.migration.*", BASE + STORED_DATA + ".session.(MigratedCommand|SessionId)"),
    new Row(".metrics.*", API + VERTX + "java.util.. java.time.Duration io.micrometer.core.instrument.."),
    new Row(".health.*", API + VERTX + "java.util.. io.vertx.ext.healthchecks.."),
    new Row(".page.*", BASE + WEB + HEADERS + ".http.(Routes|Bodies|BrowserGate|SecretGate|Statuses) .http.events.* "
      + ".node.Env"),
    new Row(".sim.*", BASE + ".sim.. .node.Env .log.Disk .http.wire.WireMessageType"),
    new Row(".sim.story.*", JDK),
    new Row(".testkit.*", BASE + ".sim.. .node..(Env|LocalNode) .log.(Disk|FolderDisk|FileLog|FileSnapshots) "
      + ".log.snapshots.SnapshotScan .backup.* .http.wire.WireMessageType .transaction.* .service.loop.*"));

  /**
   * The additional dependencies that individual classes may have beyond the row of their package. Only classes that are
   * listed here may use internals of Vert.x.
   */
  private static final List<Row> CLASSES = List.of(
    new Row(".http.(IdempotencyKey|SecretGate)", "io.vertx.ext.auth.User"),
    // these classes assemble a server from its parts
    new Row(".(RaftNode|RaftVerticle|RaftGroups) .cluster.internal.HttpHost", PARTS),
    new Row(".RaftGroups", ".groups.(GroupCoordinator|DeployedGroup|ServerHealthConditions)"),
    new Row(".health.RaftMonitoring", WEB + ".http.Routes .metrics.RaftMeters(Options)? io.micrometer.."),
    // KeyReloader reports on the keys of a node, and Diagnosis waits for the node's next heartbeat
    new Row(".http.KeyReloader .status.Diagnosis", ".node.loop.LocalNode .node.(Env|LogLines)"),
    // the periodic jobs of a node report through that node, and delay its stop
    new Row(".shared.jobs.JobMonitor", ".node.loop.(LocalNode|HostedJobs)"),
    // these classes show the periodic jobs to operators
    new Row(".http.OperatorRoutes .page.ClusterPage", ".node.loop.HostedJobs"),
    // these classes read a member's report, or contribute to it
    new Row("..(StateMachineVersionReader|GroupCoordinator|PolledMeters|Overview|LeadCommand|PageLinks)", ".report.*"),
    // the page tells its node where it is mounted
    new Row(".page.ClusterPage", ".server.PageAddresses"),
    // these classes log what an application or its operator must correct
    new Row(".http.MissedBody .http.events.SlowReaders .http.exchange.MemoryLimit", ".node.Env"),
    // an answer counts against the memory limit until it has been written into its frame
    new Row(".http.RouteService", ".node.admission.QueuedAnswer"),
    // a route that has sent a command must not respond that nothing was changed
    new Row(".service.(ServiceNode|ServiceCall|HttpResponseWriter)", ".http.exchange.RouteCommands"),
    // these classes check the order of transactions
    new Row(".service.UncommittedState .service.state.StorePhase", ".protocol.raft.Invariant"),
    // the only class that asks the JVM about its garbage collections
    new Row(".memory.JvmHeapMeter", "java.lang.management.*"),
    // the routes of a service may have their own error bodies
    new Row(".service.CustomErrorBody", ".http.exchange.ErrorBodyOverride"),
    // slow readers are counted by the routes, not by the node
    new Row(".metrics.NodeMeters", ".http.events.SlowReaders"),
    // these classes must tell a refused connection from a timeout, which does not prove that nothing listens
    new Row("..(ClientExchange|Inspection|RollCall)",
      "java.net.ConnectException io.netty.channel.ConnectTimeoutException"),
    // a finding in the journal names the folder of the journal
    new Row(".log.verify.Verifier", ".log.Journal"),
    // the file of the markers needs the same atomic and private writes as the log
    new Row(".cluster.internal.MarkerFile", ".log.Disk"),
    new Row(".cluster.internal.group.MarkerStore", ".node.loop.LocalNode"),
    // failing to open a socket does not prove that nothing listens either
    new Row("..MemberProbe", "io.netty.channel.ChannelException"),
    // the command "rafty log" reads and decodes log entries
    new Row("..(LogCommand|LogEntryFormatter)", ".log.journal.OfflineLogReader .session.DecodedCommandEntry"),
    // a recovery completes the log of a group from the journal
    new Row("..DataFolder", ".log.journal.JournalFolder"),
    // a restore and a recovery write the entry that raises the numbers
    new Row(".tool.(folder|backup|recovery).*", ".session.NumberFloor"),
    // the command "rafty dump" reads and decodes snapshots
    new Row("..DumpCommand", ".log.snapshots.SnapshotDataStream .session.SnapshotStateFinder .service.dump.*"),
    // VertxEnv needs internals for logging, tracing, noticing that a context closes, and timers without a delay
    new Row(".node.VertxEnv", "java.io.PrintStream io.vertx.core.internal.logging.Logger* "
      + "io.vertx.core.internal.(ContextInternal|PromiseInternal|CloseFuture) io.netty.(channel|util.concurrent).*"),
    // these classes keep the order of their callers, as a node does
    new Row(".client.RaftClient .shared.access.StateAccess", ".node.CallsInOrder"),
    // these classes share the time of an event loop with the nodes
    new Row(".http.Bodies .http.events.ServerSentEvents .service.BrowserEventFeed", ".node.(BulkWork|HttpWork)"),
    new Row("..(WorkSlicer|PacedSnapshotChunks|SharedDataThrottle|Sidecar)", ".node.BulkWork"),
    new Row("..Sidecar", "io.vertx.core.internal..(VertxInternal|ContextInternal|VertxBootstrap|CloseFuture"
      + "|NameResolver) io.netty..(EventLoopGroup|Future)"),
    new Row("..HaBridge", "io.vertx.core.internal..(VertxInternal|DeploymentManager|DeploymentContext)"),
    // Vert.x loads a service provider through this interface
    new Row("..ManagerProvider", "io.vertx.core.internal.VertxBootstrap"),
    // these classes mark a buffer, access its array, or compose it of several arrays
    new Row("..RecreatableSnapshotChunk .entries.ArrayBackedBuffer .service.json.ReusedGenerator",
      "io.netty.buffer.* io.vertx.core.internal.buffer.BufferInternal"),
    // this class queues a task without waking its event loop
    new Row(".eventloop.WakeupBatcher", "io.netty.channel.* io.vertx.core.internal.ContextInternal"),
    // the JDK's ThreadLocal would cost several percent of a command's CPU time
    new Row(".service.json.Reused(Parser|Generator) .service.CrossServiceReads .node.RunningHandler "
      + ".node.loop.StateMachineRequests",
      "io.netty.util.concurrent.FastThreadLocal"),
    // this class switches from the context of a request to the context of its port
    new Row("..ServerExchange", "io.vertx.core.internal.ContextInternal"),
    // this class must decode a path parameter exactly as the router does, also if it has invalid bytes
    new Row(".http.exchange.PathTemplate", "io.vertx.core.internal.net.RFC3986"),
    // only this class may need the optional kotlin-reflect
    new Row("..KotlinClasses", "kotlin.."),
    // this class parses IPv6 addresses, without resolving any name
    new Row(".options.Addresses", "io.netty.util.NetUtil java.net.Inet6Address"),
    // these classes send DNS queries
    new Row("..(NameLookup|DnsExchange)",
      "io.netty.. io.vertx.core.internal..((Vertx|Context|Promise)Internal|NameResolver)"),
    // this class handles connections before Vert.x reports them
    new Row(".server.EarlyTls", "io.netty.(buffer|channel|handler.ssl|util.concurrent).*"),
    // only these classes may need the optional module of the cluster manager
    new Row("..ClusterManager(Health|Meters|Page)", ".cluster.* .node.Env"));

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
      noClasses().that(named(".protocol..")).should(use(".(Log|Peer|PeersProvider|StateMachine|RaftNode|ChunkSource"
        + "|RaftVerticle|InProcessPeers|TypedNode) .spi.(Log|Peer|PeersProvider|SnapshotStore"
        + "|RaftRequests) java.util.(concurrent|logging|jar|zip).. java.util.Timer*"))
        .as("the protocol has no I/O and no threads"),
      noClasses().that(named(".protocol.raft.*")).should(use(".protocol.* .protocol.members.*"))
        .as("Raft does not know who manages its members"),
      noClasses().that(named(".protocol.* .node..")).should(use("a part of the members", (user, used) ->
        used.contains(".protocol.members.") && !used.endsWith(".MemberManager")))
        .as("the members are behind one entry class"),
      noClasses().that(named(".node..")).should(use("java.util.concurrent.locks.. "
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
