package io.rafty.vertx.internal.groups;

import io.rafty.vertx.DeletedGroup;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.groups.GroupRegistryEntry.Kind;
import io.rafty.vertx.internal.groups.RegistryMessages.Request;
import io.rafty.vertx.internal.groups.RegistryMessages.Response;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the decisions that concern all groups of a server: when they start, which groups exist, and which leaderships
 * to transfer. Once per election timeout, it sends one request to each other server, regardless of the number of
 * groups.
 *
 * <p><b>Threading.</b> Create it on the context of the server, where it runs. Its methods may be called from any
 * thread, and their Futures complete on that context.
 */
public final class GroupCoordinator {

  /** The application's callbacks for the deletion of a group. Called on the context of the server. */
  public interface DeletionHandler {

    /**
     * Called when the group has stopped. Its folder is kept, and its name stays reserved, until the Future succeeds.
     */
    Future<Void> deleting(DeletedGroup group);

    /** Called when the folder has been removed, and the name can be used again. */
    void deleted(DeletedGroup group);
  }

  /**
   * Balancing pauses while more than one group has no leader, and the number of such groups exceeds the number of all
   * groups divided by this value.
   */
  private static final int GROUPS_PER_LEADERLESS = 10;

  /**
   * How many rounds a running server gets to deploy a new group, before a majority bootstraps it without that server.
   */
  private static final int BOOTSTRAP_WAIT_ROUNDS = 20;

  private final Context context;
  private final Env env;
  private final RaftOptions options;
  private final String peers;
  private final long process;
  private final Map<String, DeployedGroup> deployedGroups = new HashMap<>();

  /** For each group that has no cluster yet, the number of rounds it has waited. */
  private final Map<String, Integer> waiting = new HashMap<>();
  private final ServerHealthConditions conditions;
  private final GroupLifecycle lifecycle;
  private final PeerServerPoller neighbours;
  private final GroupDeletions deletions;
  private final LeaderBalancer balancer;
  private final GroupStartQueue startQueue;
  private final ElectionTimeoutScaler timeoutScaler;
  private final Future<?> opened;

  /**
   * Completes when another server has reported which groups were deleted while this server was down, or when no
   * response is likely.
   */
  private final Promise<Void> informed = Promise.promise();
  private final Promise<Void> sharedGroupHasLeader = Promise.promise();

  private volatile Set<String> servers = Set.of();
  private int leaderless;
  private volatile int timeoutFactor = 1;
  private volatile int leads;
  private volatile int groups;
  private volatile boolean closed;

  /**
   * Opens the registry in the data folder, and starts polling the other servers.
   *
   * @param others connects to {@link GroupName#SERVER} on other servers
   */
  public GroupCoordinator(Vertx vertx, RaftOptions options, PeersProvider others, WorkerExecutor disks, Journal journal,
                          DeletionHandler deletionHandler) {
    this.context = vertx.getOrCreateContext();
    this.env = Env.of(vertx);
    this.options = options;
    this.peers = digest(options);
    this.process = env.random().nextLong(1, 1L << 53);
    this.conditions = new ServerHealthConditions(env, options.getNodeId(), deployedGroups);
    this.lifecycle = new GroupLifecycle(env, options, disks, journal, deployedGroups, deletionHandler, conditions);
    this.neighbours = new PeerServerPoller(env, options, others, new PollListener());
    this.deletions = new GroupDeletions(options, lifecycle, neighbours);
    this.balancer = new LeaderBalancer(options.getMaxElectionTimeout());
    this.startQueue = new GroupStartQueue(vertx, () -> timeoutFactor * options.getMaxElectionTimeout());
    this.timeoutScaler = new ElectionTimeoutScaler(options.getMinElectionTimeout());
    this.opened = lifecycle.open().otherwiseEmpty();
    opened.onComplete(open -> {
      List<Future<?>> first = round();
      (first.isEmpty() ? Future.succeededFuture() : Future.any(first)).onComplete(told -> informed.tryComplete());
    });
  }

  /** A hash of the peers. It includes this server's own address, since a server may omit itself from its peers. */
  private static String digest(RaftOptions options) {
    String all = options.getPeers().isEmpty() ? ""
      : Stream.concat(options.getPeers().stream(), Stream.of(options.getAddress())).map(Addresses::normal).distinct()
        .sorted().collect(Collectors.joining(","));
    return UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** The conditions of this server. Use them only on the context of the server. */
  public ServerHealthConditions conditions() {
    return conditions;
  }

  /** Completes when a group that also runs on other servers first has a leader. */
  public Future<Void> sharedGroupHasLeader() {
    return sharedGroupHasLeader.future();
  }

  /** The ids of the clusters that exist under a group name and are not deleted. */
  public List<String> registeredClusters(String name) {
    return lifecycle.registry().living(name);
  }

  /** True if this server knows of a group that has been bootstrapped, even a deleted one. A new server knows none. */
  public boolean knowsAnyCluster() {
    return lifecycle.registry().knowsAnyCluster();
  }

  private boolean isOther(String server) {
    return !Addresses.same(server, options.getAddress());
  }

  private <T> Future<T> call(Supplier<Future<T>> work) {
    Promise<T> result = Promise.promise();
    context.runOnContext(hop ->
      opened.compose(open -> closed ? Future.<T>failedFuture(lifecycle.stopping()) : work.get())
      .onComplete(result));
    return result.future();
  }

  private List<Future<?>> round() {
    if (closed) {
      return List.of();
    }
    env.schedule(options.getMaxElectionTimeout(), this::round);
    count();
    int before = timeoutFactor;
    timeoutFactor = timeoutScaler.round(groups);
    if (timeoutFactor != before) {
      deployedGroups.values().forEach(group -> group.node().stretch(timeoutFactor));
    }
    Set<String> all = new HashSet<>(options.getPeers());
    for (DeployedGroup group : List.copyOf(deployedGroups.values())) {
      lifecycle.observe(group);
      group.otherServers().forEach(all::add);
      vouch(group);
    }
    lifecycle.store();
    servers = all.stream().filter(this::isOther).collect(Collectors.toSet());
    return neighbours.ask(servers);
  }

  /** The factor by which the timeouts of the groups are currently multiplied because of overload. */
  public int timeoutFactor() {
    return timeoutFactor;
  }

  private void count() {
    Map<String, Long> terms = new HashMap<>();
    leaderless = 0;
    for (DeployedGroup group : deployedGroups.values()) {
      NodeState state = group.node().state();
      if (state.running() && state.isLeader()) {
        terms.put(group.name(), state.term());
      }
      leaderless += state.running() && state.leaderId().isEmpty() ? 1 : 0;
      if (state.leaderId().isPresent() && state.configuration().members().size() > 1) {
        sharedGroupHasLeader.tryComplete();
      }
    }
    balancer.leads(env.now(), terms);
    leads = terms.size();
    groups = deployedGroups.size();
  }

  private boolean canBalance() {
    return options.isBalanceLeaders() && !closed && !startQueue.isBusy() && timeoutFactor <= 2
      && leaderless <= Math.max(1, groups / GROUPS_PER_LEADERLESS);
  }

  /**
   * True if other servers may offer their leaderships. A leader does not transfer its group to a server that builds
   * that group's indexes, and each such offer would lengthen the balancer's backoff far beyond the end of the build.
   */
  private boolean acceptsLeaderships() {
    return canBalance() && deployedGroups.values().stream().flatMap(group -> group.node().conditions().stream())
      .noneMatch(HealthConditionKind.INDEX_BUILDING::is);
  }

  private void vouch(DeployedGroup group) {
    if (!group.clusterId().isEmpty()) {
      waiting.remove(group.name());
    } else {
      boolean due = waiting.merge(group.name(), 1, Integer::sum) > BOOTSTRAP_WAIT_ROUNDS * timeoutFactor
        || group.options().getPeers().stream().anyMatch(neighbours::isAway);
      group.node().vouch(due && lifecycle.isUsable() ? lifecycle.registry().vouchesAmong(group.name(), peers)
        : List.of());
    }
  }

  /** Handles a registry request from another server. */
  public Future<Buffer> respond(Buffer bytes) {
    Request request = Request.of(bytes);
    return call(() -> (request.order().isEmpty() ? Future.succeededFuture()
      : lifecycle.applyRemoteDeletions(request.order()))
      .compose(done -> lifecycle.isUsable() ? Future.succeededFuture(respond(request).toBuffer()) : Future.failedFuture(
        new RejectedException(Reason.STOPPED, "server '" + options.getNodeId() + "' cannot use its group registry"))));
  }

  private Response respond(Request request) {
    GroupRegistry registry = lifecycle.registry();
    int from = request.process() == process ? Math.min(request.from(), registry.size()) : 0;
    if (from == 0) {
      // a server that has lost its disk must also learn of a group that was bootstrapped a moment ago
      List.copyOf(deployedGroups.values()).forEach(lifecycle::observe);
    }
    Optional.ofNullable(deployedGroups.get(request.about())).ifPresent(lifecycle::observe);
    count();
    List<GroupRegistryEntry> entries = registry.from(from, RegistryMessages.MAX_ENTRIES_PER_MESSAGE);
    return new Response(options.getNodeId(), options.isReadReplica(), peers, acceptsLeaderships() ? leads : -1,
      process, from + entries.size(), from + entries.size() < registry.size(), entries);
  }

  /**
   * Completes when a group may start: it has reached the head of the start queue, and any deleted group of the same
   * name has been removed. Fails if that removal fails.
   *
   * @param deployed completes with the group once it has a node, or fails
   */
  public Future<?> admit(String name, Future<DeployedGroup> deployed) {
    Promise<Void> started = Promise.promise();
    Promise<Void> admitted = Promise.promise();
    call(() -> informed.future().compose(told -> startQueue.turn(started.future()))
      .compose(turn -> lifecycle.runExclusively(name, () -> lifecycle.clear(name, false).compose(free -> {
        if (closed) {
          return Future.failedFuture(lifecycle.stopping());
        }
        admitted.complete();
        return Future.<Void>future(done -> deployed.onComplete(end -> context.runOnContext(hop -> {
          if (end.succeeded()) {
            register(end.result(), started);
          }
          done.handle(end.mapEmpty());
        })));
      })).mapEmpty())).onFailure(cause -> {
        admitted.tryFail(cause);
        started.tryComplete();
      });
    return admitted.future();
  }

  private void register(DeployedGroup group, Promise<Void> started) {
    deployedGroups.put(group.name(), group);
    conditions.reportTo(group);
    groups = deployedGroups.size();
    if (timeoutFactor > 1) {
      group.node().stretch(timeoutFactor);
    }
    group.node().amongGroups(() -> new MemberReport.GroupCounts(leads, groups));
    group.node().whenStarted().onComplete(end -> context.runOnContext(hop -> started.tryComplete()));
  }

  /** Called when a group is undeployed. */
  public void leave(DeployedGroup group) {
    context.runOnContext(hop -> {
      if (deployedGroups.remove(group.name(), group)) {
        lifecycle.observeLast(group);
        balancer.forgetGroup(group.name());
        waiting.remove(group.name());
      }
    });
  }

  /** Implements {@link io.rafty.vertx.RaftGroups#delete}: deletes the given cluster, or all clusters of that name. */
  public Future<Void> delete(String name, Optional<String> clusterId) {
    return call(() -> deletions.delete(name, clusterId, servers,
      Optional.ofNullable(deployedGroups.get(name)).map(DeployedGroup::options).orElse(options).getPeers()));
  }

  /** The names of all groups that this server knows of, whether deployed here or not. Does not wait for the disk. */
  public Future<List<String>> names() {
    return Future.future(names -> context.runOnContext(hop -> names.complete(lifecycle.registry().names())));
  }

  /** The addresses of this server and of the servers whose registries it polls. */
  public List<String> servers() {
    return Stream.concat(Stream.of(options.getAddress()), servers.stream().sorted()).toList();
  }

  /** From now on, no group starts, and this server takes over no leadership from other servers. */
  public void stopping() {
    closed = true;
  }

  /** Stores the registry, and closes it. Call this after the groups have stopped. Never fails. */
  public Future<Void> close() {
    return Future.future(done -> context.runOnContext(hop -> opened.compose(open -> {
      List.copyOf(deployedGroups.values()).forEach(lifecycle::observe);
      return lifecycle.close();
    }).onComplete(end -> done.complete())));
  }

  private final class PollListener implements PeerServerPoller.Listener {

    @Override
    public void answered(String server, Response response, long millis, boolean inContact) {
      if (closed || response.process() == process) {
        return;
      }
      timeoutScaler.answered(server, millis);
      lifecycle.learn(response.entries(), inContact);
      if (!response.more() && response.peers().equals(peers)) {
        // Other servers do not count a read replica when they bootstrap a group. So a read replica stores no hash of
        // its peers, and the entry does not count if the server becomes a voter later.
        lifecycle.registry()
          .add(new GroupRegistryEntry(response.readReplica() ? Kind.HEARD_REPLICA : Kind.HEARD, server, response.id(),
          options.isReadReplica() ? "" : peers));
      }
      // the number of leaderships in a late response may be out of date
      if (millis <= options.getMinElectionTimeout() && response.leads() >= 0) {
        count();
        List<String> spare = !canBalance() ? List.of() : balancer.spare(env.now(), server, response.leads(),
          servers.size() + 1, name -> successor(name, server).isPresent());
        spare.stream().map(deployedGroups::get).filter(Objects::nonNull)
          .forEach(group -> group.transferTargetOn(server).ifPresent(group.node()::lessBusy));
      }
    }

    private Optional<String> successor(String name, String server) {
      return Optional.ofNullable(deployedGroups.get(name)).flatMap(group -> group.transferTargetOn(server));
    }

    @Override
    public void silent(String server) {
      timeoutScaler.silent(server);
    }

    @Override
    public int timeoutFactor() {
      return timeoutFactor;
    }

    @Override
    public void isBack(String server) {
      balancer.forget(server);
      deployedGroups.values().stream().filter(group -> group.node().state().leaderId().isEmpty())
        .forEach(group -> group.node().encourage());
    }
  }
}
