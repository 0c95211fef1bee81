package io.rafty.vertx.groups;

import io.rafty.vertx.DeletedGroup;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.groups.RegistryEntry.Kind;
import io.rafty.vertx.groups.RegistryMessages.Request;
import io.rafty.vertx.groups.RegistryMessages.Response;
import io.rafty.vertx.http.GroupName;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.options.Addresses;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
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
 * What a server decides for all its groups: when they start, which of them exist, and which it should not lead. Once in
 * an election timeout, it asks each other server one question, however many groups there are.
 *
 * <p><b>Threading.</b> Create it on the context of the server, where it runs. Its methods may be called from any
 * thread, and their Futures complete on that context.
 */
public final class GroupCoordinator {

  /** The part that the application has in a deletion. Called on the context of the server. */
  public interface DeletionHandler {

    /** The group is stopped. Its folder stays, and its name is held, until the Future succeeds. */
    Future<Void> deleting(DeletedGroup group);

    /** The folder has gone, and the name is free. */
    void deleted(DeletedGroup group);
  }

  /** Leaders are balanced only while fewer than one in so many groups lack one. */
  private static final int GROUPS_PER_LEADERLESS = 10;

  /** A server that runs has so many rounds to deploy a new group too, before a majority founds it alone. */
  private static final int BOOTSTRAP_WAIT_ROUNDS = 20;

  private final Context context;
  private final Env env;
  private final RaftOptions options;
  private final String peers;
  private final long process;
  private final Map<String, DeployedGroup> deployedGroups = new HashMap<>();

  /** For how many rounds each group has been without a cluster. */
  private final Map<String, Integer> waiting = new HashMap<>();
  private final ServerConditions conditions;
  private final GroupLifecycle lifecycle;
  private final NeighbourPoller neighbours;
  private final GroupDeletions deletions;
  private final LeaderBalancer balancer;
  private final GroupStartQueue startQueue;
  private final ElectionTimeoutScaler timeoutScaler;
  private final Future<?> opened;

  /** Completes when another server has told which groups were deleted meanwhile, or none is likely to. */
  private final Promise<Void> informed = Promise.promise();
  private final Promise<Void> sharedGroupHasLeader = Promise.promise();

  private volatile Set<String> servers = Set.of();
  private int leaderless;
  private volatile int timeoutFactor = 1;
  private volatile int leads;
  private volatile int groups;
  private volatile boolean closed;

  /**
   * Opens the register in the data folder, and begins to ask.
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
    this.conditions = new ServerConditions(env, options.getNodeId(), deployedGroups);
    this.lifecycle = new GroupLifecycle(env, options, disks, journal, deployedGroups, deletionHandler, conditions);
    this.neighbours = new NeighbourPoller(env, options, others, new Answers());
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

  /** A server may leave itself out of its peers. */
  private static String digest(RaftOptions options) {
    String all = options.getPeers().isEmpty() ? ""
      : Stream.concat(options.getPeers().stream(), Stream.of(options.getAddress())).map(Addresses::normal).distinct()
        .sorted().collect(Collectors.joining(","));
    return UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** For use on the context of the server. */
  public ServerConditions conditions() {
    return conditions;
  }

  /** Completes when a group that also runs on other servers first has a leader. */
  public Future<Void> sharedGroupHasLeader() {
    return sharedGroupHasLeader.future();
  }

  /** The ids of the clusters that hold the name of a group. */
  public List<String> registeredClusters(String name) {
    return lifecycle.registry().living(name);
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
      lifecycle.see(group);
      group.otherServers().forEach(all::add);
      vouch(group);
    }
    lifecycle.store();
    servers = all.stream().filter(this::isOther).collect(Collectors.toSet());
    return neighbours.ask(servers);
  }

  /** By which factor the timeouts of groups are stretched, because the server is overloaded. */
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

  private boolean balances() {
    return options.isBalanceLeaders() && !closed && !startQueue.isBusy() && timeoutFactor <= 2
      && leaderless <= Math.max(1, groups / GROUPS_PER_LEADERLESS);
  }

  private void vouch(DeployedGroup group) {
    if (!group.clusterId().isEmpty()) {
      waiting.remove(group.name());
    } else {
      boolean due = waiting.merge(group.name(), 1, Integer::sum) > BOOTSTRAP_WAIT_ROUNDS * timeoutFactor
        || group.options().getPeers().stream().anyMatch(neighbours::isAway);
      group.node().vouch(due && lifecycle.works() ? lifecycle.registry().vouchesAmong(group.name(), peers) : List.of());
    }
  }

  /** Answers another server. */
  public Future<Buffer> respond(Buffer bytes) {
    Request question = Request.of(bytes);
    return call(() -> (question.order().isEmpty() ? Future.succeededFuture() : lifecycle.obey(question.order()))
      .compose(done -> lifecycle.works() ? Future.succeededFuture(respond(question).toBuffer()) : Future.failedFuture(
        new RejectedException(Reason.STOPPED, "server '" + options.getNodeId() + "' cannot use its register"))));
  }

  private Response respond(Request question) {
    GroupRegistry registry = lifecycle.registry();
    int from = question.process() == process ? Math.min(question.from(), registry.size()) : 0;
    if (from == 0) {
      // a server that has lost its disk must hear even of a group that was founded a moment ago
      List.copyOf(deployedGroups.values()).forEach(lifecycle::see);
    }
    Optional.ofNullable(deployedGroups.get(question.about())).ifPresent(lifecycle::see);
    count();
    List<RegistryEntry> entries = registry.from(from, RegistryMessages.MAX_ENTRIES_PER_MESSAGE);
    return new Response(options.getNodeId(), options.isReadReplica(), peers, balances() ? leads : -1, process,
      from + entries.size(), from + entries.size() < registry.size(), entries);
  }

  /**
   * Completes when a group may start: in its turn, and after a deleted one of that name has gone. Fails if that cannot.
   *
   * @param deployed completes with the group once it has a node, or fails
   */
  public Future<?> admit(String name, Future<DeployedGroup> deployed) {
    Promise<Void> started = Promise.promise();
    Promise<Void> admitted = Promise.promise();
    call(() -> informed.future().compose(told -> startQueue.turn(started.future()))
      .compose(turn -> lifecycle.inTurn(name, () -> lifecycle.clear(name, false).compose(free -> {
        if (closed) {
          return Future.failedFuture(lifecycle.stopping());
        }
        admitted.complete();
        return Future.<Void>future(done -> deployed.onComplete(end -> context.runOnContext(hop -> {
          if (end.succeeded()) {
            sit(end.result(), started);
          }
          done.handle(end.mapEmpty());
        })));
      })).mapEmpty())).onFailure(cause -> {
        admitted.tryFail(cause);
        started.tryComplete();
      });
    return admitted.future();
  }

  private void sit(DeployedGroup group, Promise<Void> started) {
    deployedGroups.put(group.name(), group);
    conditions.reportTo(group);
    groups = deployedGroups.size();
    if (timeoutFactor > 1) {
      group.node().stretch(timeoutFactor);
    }
    group.node().amongGroups(() -> new JsonObject().put("led", leads).put("all", groups));
    group.node().whenStarted().onComplete(end -> context.runOnContext(hop -> started.tryComplete()));
  }

  /** A group is undeployed. */
  public void leave(DeployedGroup group) {
    context.runOnContext(hop -> {
      if (deployedGroups.remove(group.name(), group)) {
        lifecycle.seeLast(group);
        balancer.forgetGroup(group.name());
        waiting.remove(group.name());
      }
    });
  }

  /** As {@link io.rafty.vertx.RaftGroups#delete}, of all clusters of the name or of one. */
  public Future<Void> delete(String name, Optional<String> clusterId) {
    return call(() -> deletions.delete(name, clusterId, servers,
      Optional.ofNullable(deployedGroups.get(name)).map(DeployedGroup::options).orElse(options).getPeers()));
  }

  /** The groups that exist as far as this server knows, deployed here or not. It waits for no disk. */
  public Future<List<String>> names() {
    return Future.future(names -> context.runOnContext(hop -> names.complete(lifecycle.registry().names())));
  }

  /** This server, and those that tell it of their groups. */
  public List<String> servers() {
    return Stream.concat(Stream.of(options.getAddress()), servers.stream().sorted()).toList();
  }

  /** From now on, no group starts, and none is taken from other servers. */
  public void stopping() {
    closed = true;
  }

  /** Call after the groups have stopped. Never fails. */
  public Future<Void> close() {
    return Future.future(done -> context.runOnContext(hop -> opened.compose(open -> {
      List.copyOf(deployedGroups.values()).forEach(lifecycle::see);
      return lifecycle.close();
    }).onComplete(end -> done.complete())));
  }

  private final class Answers implements NeighbourPoller.Listener {

    @Override
    public void answered(String server, Response answer, long millis, boolean inContact) {
      if (closed || answer.process() == process) {
        return;
      }
      timeoutScaler.answered(server, millis);
      lifecycle.learn(answer.entries(), inContact);
      if (!answer.more() && answer.peers().equals(peers)) {
        // others found groups without counting a read replica, so what it has heard is void once it votes
        lifecycle.registry()
          .add(new RegistryEntry(answer.readReplica() ? Kind.HEARD_REPLICA : Kind.HEARD, server, answer.id(),
          options.isReadReplica() ? "" : peers));
      }
      // a late count may be out of date
      if (millis <= options.getMinElectionTimeout() && answer.leads() >= 0) {
        count();
        List<String> spare = !balances() ? List.of() : balancer.spare(env.now(), server, answer.leads(),
          servers.size() + 1, name -> successor(name, server).isPresent());
        spare.stream().map(deployedGroups::get).filter(Objects::nonNull)
          .forEach(group -> group.equalOn(server).ifPresent(group.node()::lessBusy));
      }
    }

    private Optional<String> successor(String name, String server) {
      return Optional.ofNullable(deployedGroups.get(name)).flatMap(group -> group.equalOn(server));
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
