package io.rafty.vertx;

import io.rafty.vertx.http.GroupRouter;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.internal.groups.DeployedGroup;
import io.rafty.vertx.internal.groups.GroupCoordinator;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.server.DamagedJournalHandler;
import io.rafty.vertx.internal.server.IneffectiveOptionDetector;
import io.rafty.vertx.internal.server.LoneBootstrapRule;
import io.rafty.vertx.internal.server.NodeHost;
import io.rafty.vertx.internal.server.Ports;
import io.rafty.vertx.internal.server.RepairSpaceReservations;
import io.rafty.vertx.internal.server.RepairableFolder;
import io.rafty.vertx.internal.server.Routers;
import io.rafty.vertx.internal.storage.FolderTypoDetector;
import io.rafty.vertx.internal.storage.StorageLocation;
import io.rafty.vertx.internal.transport.security.DeclaredHandler;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.Journal;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A server with any number of groups. Each group is a Raft cluster of its own, with one node here. The nodes share one
 * port, one connection and heartbeat to each other server, the threads for the disk, and a journal in which one sync
 * serves all busy groups. Deploy this verticle, then a {@link #verticle} for each group, on as many event loops as
 * there are; a node runs on the event loop of its verticle.
 *
 * <p>The group {@code orders} has the routes of {@link io.rafty.vertx.http.RaftRouter} under {@code /groups/orders},
 * and keeps its files in {@code groups/orders} in the data folder. A request for a group that is not deployed here
 * fails with {@link RejectedException.Reason#NO_SUCH_GROUP}, over HTTP with status 404. See {@link GroupRouter}.
 *
 * <p>Deploy it once, as a single instance, on an event loop. Deploying fails with the cause if the port is in use.
 * Undeploying stops the nodes first, each of which hands leadership over.
 *
 * <p>A checkpoint moves a group's entries from the journal to its folder when the journal fills up, every 30 s, and
 * when the group stops. Terms, votes and appends of 128 KiB or more bypass the journal. So does a group that writes
 * alone, or fewer than 8 times in 30 s, and every group while the journal is full or after it has failed. After a
 * crash, a group's entries wait in a file {@code journal/NAME.….parked} until the group is deployed. They are never
 * removed automatically, and a new group with that name does not get them. If the files of one group fail or stall,
 * only that group stops. A server has 8 threads for the disk, and a group's first log file has 64 KiB.
 */
public final class RaftGroups extends VerticleBase {

  /** One writes the journal, the others the files of groups; more than this would not make a disk faster. */
  private static final int DISK_THREADS = 8;

  private static final int LONGEST_WORK_MINUTES = 10;

  /** The limit of the journal, whose entries are also in memory. The larger it is, the rarer are checkpoints. */
  private static final int JOURNAL_BYTES = (int) Math.min(HeapShare.AMPLE_BYTES, HeapShare.JOURNAL.bytes());

  private static final long CHECKPOINT_MILLIS = 30_000;

  /** The default slowdown of heartbeats in an idle group, which the server's own heartbeat wakes if need be. */
  private static final int IDLE_SLOWDOWN = 50;
  private static final int CONNECT_HEARTBEATS = 5;

  /** What the groups share while this verticle is deployed. */
  private record Shared(RaftOptions bound, GroupRouter router, HttpPeers peers, WorkerExecutor disks, Journal journal,
                        GroupCoordinator roster, RepairSpaceReservations repairSpace) {
  }

  private final RaftOptions options;
  private final Ports ports;
  private final AtomicInteger busyLeaders = new AtomicInteger();
  private final Set<String> advised = ConcurrentHashMap.newKeySet();
  private final SharedHeapBudgets memory = new SharedHeapBudgets();
  private Optional<DeclaredHandler> authentication = Optional.empty();
  private volatile Optional<Shared> shared = Optional.empty();
  private volatile LongSupplier uptime = () -> 0;
  private final DeletionHandlers deletionHandlers = new DeletionHandlers();

  private RaftGroups(RaftOptions options) {
    this.options = new RaftOptions(options).validate();
    this.ports = new Ports(this.options);
  }

  /**
   * Creates a server without groups.
   *
   * @param options the server's id, host, port, address and data folder; the limits of the connections that the groups
   *                share, {@link RaftOptions#getMaxPendingRequests()} and {@link RaftOptions#getMaxPendingBytes()}; and
   *                the defaults for groups without options of their own
   * @throws IllegalArgumentException if an option is out of range; the message names it
   */
  public static RaftGroups create(RaftOptions options) {
    return new RaftGroups(options);
  }

  /**
   * Creates the verticle of a group, with the options of the server. As {@link #verticle(String, RaftOptions,
   * StateMachine)}.
   */
  public RaftVerticle verticle(String name, StateMachine machine) {
    return verticle(name, options, machine);
  }

  /**
   * Creates the verticle of a group, which the caller must deploy. Deploying it fails with {@link
   * IllegalStateException} if this server is not deployed, or already has a group of that name, and with {@link
   * IllegalArgumentException} if the server's connections cannot carry the group's largest command.
   *
   * <p>A new group first waits for all of its servers, except read replicas: 2 election timeouts for a server that is
   * down, and 20 for one that has not deployed the group. Then a majority bootstraps it, provided that the servers have
   * the same {@code peers}, and that each server of the majority has been in contact with all others since its data
   * folder was created. On a case-insensitive file system, two names must differ by more than their case.
   *
   * @param name         1 to 64 ASCII letters, digits and {@code . _ -}, beginning with a letter or digit
   * @param groupOptions the group's peers (addresses of servers), priority, timeouts, limits and so on. Node id, host,
   *                     port, address, data folder, zone and security are those of the server. On a server that
   *                     is a read replica, all groups are
   * @throws IllegalArgumentException if the name or an option is not valid, or the group has its own {@code security}
   */
  public RaftVerticle verticle(String name, RaftOptions groupOptions, StateMachine machine) {
    GroupHost host = new GroupHost(GroupName.check(name), groupOptions);
    RaftVerticle verticle = new RaftVerticle(machine, Optional.empty(), Optional.of(host));
    host.undeploy = () -> vertx.undeploy(verticle.deploymentID());
    return verticle;
  }

  /**
   * Deletes the group that has this name now, for good and on all servers. Each undeploys its verticle, and removes its
   * folder. A server that is away learns of it later, and sets the folder aside. The name can then be used again. Call
   * this on one server that has the group, deployed or not. May be called from any thread.
   *
   * <p>Where the name may be used again meanwhile, as in a retry, use {@link #delete(String, String)}.
   *
   * <p>A folder is set aside in {@code deleted} of the data folder, or in {@code groups/.deleted} if {@code groups} is
   * on a disk of its own. If two clusters have this name, as after a restore, both end, and the folders of the other
   * one are set aside.
   *
   * @return completes when this server has removed its copy, and a majority of the voters has stopped the group for
   *     good; or when a majority of the servers knows no such group. Fails with {@link UnknownOutcomeException} if the
   *     deletion has begun, but is not confirmed: servers carry it out when they hear of it. Fails with {@link
   *     RejectedException} if this call has deleted nothing, as when only other servers have the group
   * @throws IllegalArgumentException if the name is not valid
   */
  public Future<Void> delete(String name) {
    return order(name, Optional.empty());
  }

  /**
   * As {@link #delete(String)}, but it never hits another group of that name, so it can be repeated at any time. It
   * works on any server that knows of the group. If that one has never had it, all servers must confirm.
   *
   * @param clusterId the {@link Configuration#clusterId()} of the group
   */
  public Future<Void> delete(String name, String clusterId) {
    return order(name, Optional.of(Objects.requireNonNull(clusterId, "clusterId")));
  }

  private Future<Void> order(String name, Optional<String> clusterId) {
    GroupName.check(name);
    return shared.map(open -> onCaller(vertx, open.roster.delete(name, clusterId))).orElseGet(() -> Future.failedFuture(
      new RejectedException(RejectedException.Reason.STOPPED, "server '" + options.getNodeId() + "' is not deployed")));
  }

  /**
   * Adds a handler that removes what a deleted group has kept outside its folder, such as a database. It runs on the
   * event loop of this verticle, once the group has stopped here.
   *
   * <p>Until its Future succeeds, the folder stays, and a new group of that name waits: so {@link
   * DiskStateMachine#open()} never finds the old database. After a crash or a failure, it is called again: when this
   * server starts, or the name is deployed or deleted. It must not wait for either of these.
   *
   * <p>Rename such data instead of removing it if {@code setAside()} is true, because the library then keeps the folder
   * too.
   *
   * @throws IllegalStateException if this verticle is deployed: the handler could have missed a group
   */
  public RaftGroups onDeleting(Function<DeletedGroup, Future<?>> handler) {
    if (shared.isPresent()) {
      throw new IllegalStateException("server '" + options.getNodeId() + "' is already deployed, and may have removed"
        + " groups: call onDeleting before deployVerticle");
    }
    deletionHandlers.before.add(Objects.requireNonNull(handler, "handler"));
    return this;
  }

  /**
   * Adds a handler for each deleted group whose folder has gone, so that its name is free on this server. It runs on
   * the event loop of this verticle, and may deploy a new group of that name. A crash can lose the call, so remove data
   * in {@link #onDeleting}.
   */
  public RaftGroups onDeleted(Handler<DeletedGroup> handler) {
    deletionHandlers.after.add(Objects.requireNonNull(handler, "handler"));
    return this;
  }

  private static <T> Future<T> onCaller(Vertx vertx, Future<T> result) {
    Context caller = vertx.getOrCreateContext();
    return Future.future(back -> result.onComplete(end -> caller.runOnContext(hop -> back.handle(end))));
  }

  /** The nodes of the groups that are deployed here, by group name. May be called from any thread. */
  public Map<String, RaftNode> nodes() {
    return shared.map(open -> open.router.nodes()).orElse(Map.of());
  }

  /** The port that the server listens on; the actual one if the option is 0. */
  public int actualPort() {
    return ports.actual();
  }

  /** The port that clients use; the same as {@link #actualPort()} unless clients have a separate port. */
  public int actualClientPort() {
    return ports.clientActual();
  }

  /** As {@link RaftVerticle#authenticate}, for all groups. */
  public RaftGroups authenticate(Handler<RoutingContext> handler) {
    authentication = Optional.of(DeclaredHandler.of(handler));
    return this;
  }

  /** As {@link RaftVerticle#reloadSecurity()}, for all groups. */
  public Future<Boolean> reloadSecurity() {
    return ports.reload();
  }

  @Override
  public Future<?> start() {
    authentication.ifPresent(handler -> handler.check(options.getSecurity()));
    boolean hasLogin = authentication.filter(DeclaredHandler::isLogin).isPresent();
    if (hasLogin && !options.getSecurity().guardsPeers()) {
      return Future.failedFuture(SecurityRules.unguarded(options));
    }
    return ports.open(vertx, hasLogin).map(bound -> {
      GroupRouter router = GroupRouter.create(vertx, bound, ports.security());
      Env env = Env.of(vertx);
      Journal journal = Journal.create(threads("journal", 1), bound.getDataFolder() + "/" + Journal.FOLDER,
        JOURNAL_BYTES, env.random());
      long round = bound.getEraseWithin() / FixedLimits.ERASURE_ROUNDS;
      long period = round == 0 ? CHECKPOINT_MILLIS : Math.min(round, CHECKPOINT_MILLIS);
      vertx.setPeriodic(period, due -> journal.checkpoint());
      HttpPeers peers = HttpPeers.create(vertx, bound, ports.security());
      uptime = since(env);
      repeat(peers.pulse(this::wakeGroupsOf));
      WorkerExecutor disks = threads("disk", DISK_THREADS - 1);
      GroupCoordinator roster = new GroupCoordinator(vertx, bound, peers.group(GroupName.SERVER, List.of()), disks,
        journal, deletionHandlers);
      journal.damage().onSuccess(found -> context.runOnContext(hop ->
        DamagedJournalHandler.handle(vertx, bound, found, roster.conditions(), roster.sharedGroupHasLeader())));
      router.answerAsServer(roster::respond);
      router.listAlso(roster::names, roster::servers);
      shared = Optional.of(new Shared(bound, router, peers, disks, journal, roster,
        RepairSpaceReservations.shared(env::now)));
      ports.mount(router, authentication);
      return bound;
    }).recover(failure -> ports.close().transform(ignored -> Future.failedFuture(failure)));
  }

  private static LongSupplier since(Env env) {
    long opened = env.now();
    return () -> env.now() - opened;
  }

  /** Not at a fixed rate: after a pause of this process, that would leave the other servers no time to answer. */
  private void repeat(Runnable pulse) {
    vertx.setTimer(shared.map(open -> open.roster.timeoutFactor()).orElse(1) * options.getMaxElectionTimeout(), due -> {
      repeat(pulse);
      pulse.run();
    });
  }

  private void wakeGroupsOf(String silentServer) {
    nodes().forEach((name, node) -> ((LocalNode) node).missing(silentServer + GroupName.path(name)));
  }

  /** Vert.x closes them after {@link #stop}. */
  private WorkerExecutor threads(String purpose, int count) {
    return vertx.createSharedWorkerExecutor("rafty-" + purpose + "-" + deploymentID(), count, LONGEST_WORK_MINUTES,
      TimeUnit.MINUTES);
  }

  /** Stops the nodes first: they need the connections to hand leadership over, and the threads to close their files. */
  @Override
  public Future<?> stop() {
    Optional<Shared> open = shared;
    open.ifPresent(all -> all.roster.stopping());
    Future<?> nodesStopped = Future.join(nodes().values().stream().map(LocalNode.class::cast)
      .map(LocalNode::stopAfterJobs).toList());
    return nodesStopped.transform(stopped -> {
      shared = Optional.empty();
      return open.<Future<?>>map(all -> all.roster.close()).orElse(Future.succeededFuture()).mapEmpty();
    }).transform(stored -> {
      return Future.join(ports.close(), open.map(all -> all.peers.close()).orElse(Future.succeededFuture()),
        open.map(all -> all.journal.close()).orElse(Future.succeededFuture()));
    });
  }

  private final class DeletionHandlers implements GroupCoordinator.DeletionHandler {

    private final List<Function<DeletedGroup, Future<?>>> before = new CopyOnWriteArrayList<>();
    private final List<Handler<DeletedGroup>> after = new CopyOnWriteArrayList<>();

    @Override
    public Future<Void> deleting(DeletedGroup group) {
      return Future.join(before.stream()
        .map(handler -> ExceptionSafeCalls.call("the handler", () -> handler.apply(group))).toList())
        .mapEmpty();
    }

    @Override
    public void deleted(DeletedGroup group) {
      after.forEach(handler -> context.runOnContext(hop -> handler.handle(group)));
    }
  }

  /** The {@link NodeHost} of one group. */
  private final class GroupHost implements NodeHost {

    private final String name;
    private final RaftOptions groupOptions;
    private Runnable unmount = () -> { };
    private Supplier<Future<?>> undeploy = Future::succeededFuture;
    private Promise<DeployedGroup> seated = Promise.promise();

    private GroupHost(String name, RaftOptions groupOptions) {
      this.name = name;
      this.groupOptions = new RaftOptions(groupOptions).validate();
      IneffectiveOptionDetector.requireSecurityOfServer(groupOptions, options);
    }

    @Override
    public Future<NodeResources> open(Vertx onVertx, boolean authenticates) {
      Optional<Shared> open = shared;
      if (open.isEmpty()) {
        return Future.failedFuture(new IllegalStateException("group '" + name + "' has no server: deploy the RaftGroups"
          + " verticle of server '" + options.getNodeId() + "' first"));
      }
      Shared server = open.get();
      try {
        server.router.checkLimits(name, groupOptions);
      } catch (IllegalArgumentException e) {
        return Future.failedFuture(e);
      }
      RaftOptions bound = bound(server.bound);
      Routers routers = Routers.apart(onVertx);
      seated = Promise.promise();
      Future<?> own = onCaller(onVertx, server.roster.admit(name, seated.future())).compose(turn -> server.disks
        .executeBlocking(() -> FolderTypoDetector.requireExactCase("the group's folder", bound.getDataFolder()),
          false));
      int segmentBytes = bound.getSegmentBytes();
      return own.map(folder -> new NodeResources(bound, ports.security(), routers,
        new StorageLocation<>(bound.getDataFolder(), path -> server.journal.log(name, server.disks, path,
          segmentBytes), segmentBytes),
        new StorageLocation<>(bound.getDataFolder() + "/" + RepairableFolder.SNAPSHOTS,
          path -> FileSnapshots.create(server.disks, path), 0),
        () -> server.peers.group(name, groupOptions.getPeers()),
        hosting(server), server.repairSpace, node -> serve(server, routers, node)));
    }

    /** A limit that was chosen holds as it is, so only the groups with the default share one. */
    private HostSettings hosting(Shared server) {
      HostSettings among = HostSettings.forGroup(busyLeaders, () -> mayBeCalled(server))
        .withRegistry(() -> server.roster.registeredClusters(name)).withAdvised(advised)
        .withLoneObjection(() -> loneObjection(server));
      return groupOptions.getMaxPendingBytes() == RaftOptions.DEFAULT_MAX_PENDING_BYTES
        ? among.withSharedMemory(memory.join(HeapShare.heap())) : among;
    }

    /** The request to bootstrap alone may be in the options of the server or of the group. */
    private String loneObjection(Shared server) {
      return server.roster.knowsAnyCluster() || LoneBootstrapRule.isRequested(bound(server.bound)) ? ""
        : LoneBootstrapRule.objection(server.bound);
    }

    private RaftOptions bound(RaftOptions server) {
      String path = GroupName.path(name);
      int slowdown = groupOptions.getIdleSlowdown() == 0 ? IDLE_SLOWDOWN : groupOptions.getIdleSlowdown();
      return new RaftOptions(groupOptions).setIdleSlowdown(slowdown).setNodeId(server.getNodeId())
        .setHost(server.getHost()).setPort(server.getPort()).setAddress(server.getAddress() + path)
        .setSecurity(server.getSecurity()).setZone(server.getZone())
        .setReadReplica(server.isReadReplica() || groupOptions.isReadReplica())
        .setPeers(groupOptions.getPeers().stream().map(peer -> peer + path).toList())
        .setDataFolder(server.getDataFolder() + path);
    }

    /**
     * The server has listened since it opened its port, so a new group seldom waits for an idle leader itself. If not
     * even a pulse has come, no other server has a group with this one.
     */
    private boolean mayBeCalled(Shared server) {
      long idle = bound(server.bound).getIdleSlowdown() * groupOptions.getHeartbeatInterval();
      long listened = uptime.getAsLong() - CONNECT_HEARTBEATS * options.getHeartbeatInterval();
      return server.router.mayBeExpected(name)
        || listened < (server.router.wasCalled() ? idle : options.getMaxElectionTimeout());
    }

    private void serve(Shared server, Routers routers, LocalNode node) {
      server.router.mount(name, node, routers.peers(), routers.clients());
      ports.register(node);
      IneffectiveOptionDetector.ofGroup(groupOptions, options).forEach(node::advise);
      DeployedGroup seat = new DeployedGroup(name, groupOptions, node, undeploy);
      seated.complete(seat);
      unmount = () -> {
        server.router.unmount(name, node);
        server.roster.leave(seat);
      };
    }

    @Override
    public int port() {
      return ports.actual();
    }

    @Override
    public int clientPort() {
      return ports.clientActual();
    }

    @Override
    public Future<Boolean> reload() {
      return ports.reload();
    }

    @Override
    public Future<Void> close() {
      seated.tryFail("the group has not started");
      unmount.run();
      return Future.succeededFuture();
    }
  }
}
