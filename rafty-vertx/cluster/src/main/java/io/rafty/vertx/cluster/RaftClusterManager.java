package io.rafty.vertx.cluster;

import io.rafty.vertx.cluster.ClusterException.Reason;
import io.rafty.vertx.cluster.internal.ClusterNode;
import io.rafty.vertx.cluster.internal.ClusterOptionsLoader;
import io.rafty.vertx.cluster.internal.HttpHost;
import io.rafty.vertx.cluster.internal.group.ApplicationIdentity;
import io.rafty.vertx.cluster.internal.group.ClusterManagerExceptions;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.cluster.internal.vertx.ClusterData;
import io.rafty.vertx.cluster.internal.vertx.HaBridge;
import io.rafty.vertx.cluster.internal.vertx.Listeners;
import io.rafty.vertx.cluster.internal.vertx.NodeEvents;
import io.rafty.vertx.cluster.internal.vertx.Sidecar;
import io.rafty.vertx.cluster.internal.vertx.SyncMap;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.options.HostNames;
import io.rafty.vertx.internal.options.VertxVersion;
import io.rafty.vertx.shared.Job;
import io.rafty.vertx.shared.JobControl;
import io.rafty.vertx.shared.JobSchedule;
import io.rafty.vertx.shared.LockStatus;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.rafty.vertx.shared.internal.jobs.JobThreads;
import io.rafty.vertx.spi.JobMeasurement;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Clusters Vert.x with no other software beside it: event bus, shared maps, counters, locks and high availability.
 *
 * <pre>{@code
 * Vertx.builder()
 *   .withClusterManager(RaftClusterManager.create(new RaftClusterOptions().setDns("app.default.svc")))
 *   .buildClustered();
 * }</pre>
 *
 * <p>Without {@code withClusterManager}, Vert.x finds this class on the class path. A manager serves one Vertx
 * instance, once. Its methods may be called from any thread.
 */
public final class RaftClusterManager implements ClusterManager {

  private static final int AWAITED_REMOVALS = 1000;

  /** What exists once the node listens. */
  private record Running(Sidecar sidecar, ClusterNode node, ClusterData data, Listeners listeners, HaBridge ha) {
  }

  private final Optional<RaftClusterOptions> given;
  private volatile Vertx vertx;
  private volatile String nodeId;
  private volatile NodeInfo nodeInfo;
  private volatile RegistrationListener registrationListener = new RegistrationListener() { };
  private final NodeEvents events = new NodeEvents("rafty-node-events");
  private final AtomicBoolean leaving = new AtomicBoolean();
  private final AtomicInteger openRemovals = new AtomicInteger();
  private final Promise<Void> left = Promise.promise();
  /** Not complete while the node opens its port. */
  private volatile Future<?> opening = Future.succeededFuture();
  private volatile Optional<Running> running = Optional.empty();
  private volatile boolean hasJoined;

  /**
   * For the {@code ServiceLoader}. When the node joins, it reads its options as JSON from the file that the system
   * property {@code rafty.cluster.config} names, or else from {@code rafty-cluster.json} on the class path, if there is
   * one. Variables of the environment such as {@code RAFTY_CLUSTER_DNS} override these, and system properties such as
   * {@code rafty.cluster.dns} override both.
   *
   * <p>An unknown name with one of these prefixes makes the start fail. An empty value counts as not set, so that an
   * unset variable in a script cannot remove a secret or a data folder. Clear a list with {@code []}. A manager from
   * {@link #create} ignores all three sources.
   */
  public RaftClusterManager() {
    this.given = Optional.empty();
  }

  private RaftClusterManager(RaftClusterOptions options) {
    this.given = Optional.of(new RaftClusterOptions(options).validate());
  }

  /**
   * Creates a manager for one Vertx instance.
   *
   * @throws IllegalArgumentException if an option is out of range; the message names it
   * @throws IllegalStateException    if Vert.x is too old
   */
  public static RaftClusterManager create(RaftClusterOptions options) {
    return VertxVersion.withVersionCheck(() -> new RaftClusterManager(options));
  }

  /**
   * The manager of a clustered Vertx instance.
   *
   * @throws IllegalArgumentException if the instance has another manager, or none
   */
  public static RaftClusterManager of(Vertx vertx) {
    return Sidecar.managerOf(vertx).filter(RaftClusterManager.class::isInstance).map(RaftClusterManager.class::cast)
      .orElseThrow(() -> new IllegalArgumentException("this Vertx instance has no RaftClusterManager: create it with"
        + " buildClustered, and remove other cluster managers from the class path"));
  }

  /**
   * The cluster as this node sees it, and whether the node is ready.
   *
   * @return completes on the caller's context. Fails before the node has joined, and after it has left
   */
  public Future<ClusterOverview> overview() {
    return ask(node -> Future.succeededFuture(node.overview()));
  }

  /**
   * Problems that an operator should fix, but that do not make this node unready, such as a node with a wrong clock,
   * or an overdue run of a periodic job on this node. The texts are for people, and may change.
   *
   * @return empty if there are none. Completes and fails as {@link #overview()} does
   */
  public Future<List<String>> warnings() {
    return ask(node -> Future.succeededFuture(node.warnings()));
  }

  /**
   * The first hundred event bus addresses that begin with a prefix, sorted by name.
   *
   * @return completes and fails as {@link #overview()} does
   */
  public Future<List<ClusterOverview.Address>> addresses(String prefix) {
    return ask(node -> Future.succeededFuture(node.view().addresses().startingWith(prefix)));
  }

  /**
   * Lets shared data and HA continue without the nodes at these addresses, which {@link ClusterOverview#trouble()}
   * names. Call it on one survivor. The survivors keep their newest copy, which may lack the last writes. Data in
   * folders still needs a majority of its folders.
   *
   * <p><b>First make sure that these nodes have stopped, and that this node reaches all nodes that run.</b>
   * Otherwise there are two clusters, and a lock can have two holders. Never call this method because of a timeout.
   *
   * <p>The declaration ends when a node responds at that address again. An address at which a process rejects this
   * node's credentials is accepted, because another application may be using it now.
   *
   * @param addresses {@code host:port} each
   * @return succeeds when the declaration is in effect. Fails as {@link #overview()} does, or with
   *     {@link IllegalArgumentException} if an address is unknown or its node responds
   */
  public Future<Void> declareDead(Collection<String> addresses) {
    Set<String> dead = new TreeSet<>(addresses);
    return ask(node -> node.self().declareDead(dead));
  }

  /**
   * Runs a job once per period, on one of the nodes that make this call, as {@link
   * io.rafty.vertx.shared.RaftSharedData#every} describes. The job waits while the shared data is unavailable. If the
   * data is lost, so is the claim of the current period, and the job runs again as soon as locks are granted again.
   *
   * <p>The job is closed when the calling verticle is undeployed, or when this node leaves. A node that leaves renews
   * the lease of a run for a fifth of {@link RaftClusterOptions#getLeaveTimeout()}, and then lets it expire.
   *
   * @throws IllegalArgumentException if the name is empty or too long, or the period is out of range
   * @throws ClusterException         before the node has joined, and after it has begun to leave
   */
  public PeriodicJob every(String name, Duration period, Job job) {
    return start(new JobDefinition(name, period, job, JobThreads.ofCaller()));
  }

  /**
   * As {@link #every(String, Duration, Job)}, with a time limit for each run, as {@link
   * io.rafty.vertx.shared.RaftSharedData#every(String, Duration, Duration, Job)} describes.
   */
  public PeriodicJob every(String name, Duration period, Duration timeLimit, Job job) {
    return start(new JobDefinition(name, period, job, JobThreads.ofCaller()).withTimeLimit(timeLimit));
  }

  /**
   * As {@link #every(String, Duration, Job)}, at the instants of a schedule, as {@link
   * io.rafty.vertx.shared.RaftSharedData#every(String, JobSchedule, Job)} describes. If the shared data is lost, no
   * missed instant is made up.
   */
  public PeriodicJob every(String name, JobSchedule schedule, Job job) {
    return start(new JobDefinition(name, schedule, job, JobThreads.ofCaller()));
  }

  /** As {@link #every(String, JobSchedule, Job)}, with a time limit for each run. */
  public PeriodicJob every(String name, JobSchedule schedule, Duration timeLimit, Job job) {
    return start(new JobDefinition(name, schedule, job, JobThreads.ofCaller()).withTimeLimit(timeLimit));
  }

  private PeriodicJob start(JobDefinition definition) {
    return activeData().start(definition);
  }

  /**
   * Shows and controls the periodic job with this name, on whichever nodes it runs. The results complete on the
   * caller's context.
   *
   * @throws IllegalArgumentException if the name is empty or too long
   * @throws ClusterException         before the node has joined, and after it has begun to leave
   */
  public JobControl job(String name) {
    return activeData().job(name);
  }

  /**
   * The measurements of the periodic jobs that this node has started, from which {@code ClusterManagerMeters} makes
   * meters.
   *
   * @return completes and fails as {@link #overview()} does
   */
  public Future<List<JobMeasurement>> jobMeasurements() {
    return ask(node -> Future.succeededFuture(node.jobMeasurements()));
  }

  private ClusterData activeData() {
    if (!isActive()) {
      throw inactive();
    }
    return joined().data;
  }

  /**
   * Which node holds a lock of {@code vertx.sharedData()}, and how many requests wait for it. By default, the name of a
   * holder consists of the id and the address of its node.
   *
   * @return completes on the caller's context. Fails as a read of a shared map does
   */
  public Future<LockStatus> lockStatus(String name) {
    return isActive() ? joined().data.lockStatus(name) : Future.failedFuture(inactive());
  }

  private <T> Future<T> ask(Function<ClusterNode, Future<T>> question) {
    Future<T> answer = Future.future(result -> call(question, result));
    Context caller = Vertx.currentContext();
    return caller == null ? answer : Future.fromCompletionStage(answer.toCompletionStage(), caller);
  }

  @Override
  public void init(Vertx application) {
    if (vertx != null) {
      throw new IllegalStateException("this cluster manager was used before: create one for each Vertx instance");
    }
    vertx = application;
  }

  @Override
  public void join(Completable<Void> promise) {
    ClassLoader loader = Objects.requireNonNullElse(Thread.currentThread().getContextClassLoader(),
      getClass().getClassLoader());
    Promise<Running> opened = Promise.promise();
    opening = opened.future();
    opened.future().onComplete(open -> open.sidecar.call(open.node::join, (joined, failure) -> {
      hasJoined = failure == null;
      (hasJoined ? Future.succeededFuture() : Future.<Void>future(this::leave))
        .onComplete(over -> open.sidecar.answer(() -> promise.complete(null, failure)));
    }), failure -> promise.fail(VertxVersion.onClassPath().tooOld(failure).map(Throwable.class::cast).orElse(failure)));
    // Starts a thread of the application, which keeps the JVM alive when main returns: the node's threads are daemons.
    vertx.runOnContext(started -> { });
    // Not on a worker: Vert.x warns when an instance is created on a context.
    new Thread(() -> Future.succeededFuture().map(begun -> {
      if (leaving.get()) {
        throw ClusterManagerExceptions.left();
      }
      RaftClusterOptions options = given.isPresent() ? given.get()
        : configured().read(loader, warning -> Host.log(Env.of(vertx), Env.Level.WARNING, warning));
      nodeId = UUID.randomUUID().toString();
      Sidecar sidecar = new Sidecar(vertx);
      return sidecar.call(() -> open(sidecar, options)).onComplete(opened::complete,
        failure -> sidecar.close().onComplete(closed -> sidecar.answer(() -> opened.fail(failure))));
    }).onFailure(opened::fail), "rafty-join").start();
  }

  private static ClusterOptionsLoader configured() {
    return new ClusterOptionsLoader(System.getenv(), System.getProperties());
  }

  private Future<Running> open(Sidecar sidecar, RaftClusterOptions options) {
    return HttpHost.open(sidecar.vertx(), nodeId, options, sidecar::resolve).map(host -> {
      Listeners listeners = new Listeners(sidecar, events, () -> registrationListener);
      ClusterNode node = new ClusterNode(nodeId, host, options, listeners);
      ApplicationIdentity.countOpenNodes(1);
      left.future().onComplete(closed -> ApplicationIdentity.countOpenNodes(-1));
      host.answerFor(node);
      given.map(own -> configured().sources()).filter(ignored -> !ignored.isEmpty()).ifPresent(ignored -> host.log(
        Env.Level.WARNING, ignored + " has no effect, because the program passes options to the cluster manager"));
      running = Optional.of(new Running(sidecar, node, new ClusterData(vertx, host.env(), node),
        listeners, new HaBridge(vertx, sidecar, node)));
      return joined();
    });
  }

  /** Never fails. A second call waits for the first. */
  @Override
  public void leave(Completable<Void> promise) {
    left.future().onComplete(promise);
    if (leaving.compareAndSet(false, true)) {
      opening.onComplete(over -> running.ifPresentOrElse(open -> open.sidecar.call(() -> {
        events.close();
        open.ha.close();
        return open.node.leave();
      }).onComplete(gone -> open.sidecar.close().onComplete(closed -> left.complete())), left::complete));
    }
  }

  @Override
  public boolean isActive() {
    return hasJoined && !leaving.get();
  }

  @Override
  public String getNodeId() {
    return nodeId;
  }

  /** During a node event, the nodes at that event. While this node is isolated, those that answer it. */
  @Override
  public List<String> getNodes() {
    return events.nodes().or(() -> running.map(open -> open.ha.nodes().orElse(open.node.view().now().nodes())))
      .orElse(List.of());
  }

  /** The listener runs on a thread of its own, which it may block. It does not replace the listener of HA. */
  @Override
  public void nodeListener(NodeListener listener) {
    if (running.isEmpty() || !joined().ha.takes(listener)) {
      events.listener(listener);
    }
  }

  /** An event bus that listens on all interfaces is published under the address at which others reach this node. */
  @Override
  public void setNodeInfo(NodeInfo info, Completable<Void> promise) {
    NodeInfo published = isActive() && HostNames.isAllInterfaces(info.host())
      ? new NodeInfo(clusterPublicHost(), info.port(), info.metadata()) : info;
    nodeInfo = published;
    call(node -> node.describe(published), promise);
  }

  @Override
  public NodeInfo getNodeInfo() {
    return nodeInfo;
  }

  @Override
  public void getNodeInfo(String id, Completable<NodeInfo> promise) {
    call(node -> node.nodeInfo(id), promise);
  }

  /**
   * The event bus listens where the leader has reached this node, unless that is a public address or a name: many
   * machines resolve their own name to the loopback.
   */
  @Override
  public String clusterHost() {
    Self self = joined().node.self();
    String reached = clusterPublicHost();
    return self.options().getPublicHost().isEmpty() && reached.matches("[\\d.]+|.*:.*") ? reached
      : self.binding().bindHost();
  }

  @Override
  public String clusterPublicHost() {
    return PeerAddress.parse(joined().node.self().address()).host().replaceAll("[\\[\\]]", "");
  }

  @Override
  public void registrationListener(RegistrationListener listener) {
    registrationListener = Objects.requireNonNull(listener, "listener");
  }

  @Override
  public void addRegistration(String address, RegistrationInfo info, Completable<Void> promise) {
    call(node -> node.addRegistration(address, info), promise);
  }

  /**
   * Never fails: a node that has left has no registrations. A closing Vertx waits only for a thousand removals at a
   * time, since the entry with which the node leaves removes all the rest at once.
   */
  @Override
  public void removeRegistration(String address, RegistrationInfo info, Completable<Void> promise) {
    boolean awaited = openRemovals.incrementAndGet() <= AWAITED_REMOVALS || !Sidecar.isClosing(vertx);
    call(node -> isActive() ? node.removeRegistration(address, info) : Future.succeededFuture(), (removed, left) -> {
      openRemovals.decrementAndGet();
      if (awaited) {
        promise.succeed();
      }
    });
    if (!awaited) {
      promise.succeed();
    }
  }

  @Override
  public void getRegistrations(String address, Completable<List<RegistrationInfo>> promise) {
    call(node -> node.registrations(address),
      running.map(open -> open.listeners.lookingUp(address, promise)).orElse(promise));
  }

  @Override
  public <K, V> void getAsyncMap(String name, Completable<AsyncMap<K, V>> promise) {
    promise.succeed(joined().data.map(name));
  }

  @Override
  public void getCounter(String name, Completable<Counter> promise) {
    promise.succeed(joined().data.counter(name));
  }

  @Override
  public void getLockWithTimeout(String name, long timeout, Completable<Lock> promise) {
    joined().data.lock(name, timeout).onComplete(promise);
  }

  @Override
  @SuppressWarnings("unchecked")
  public <K, V> Map<K, V> getSyncMap(String name) {
    Running open = joined();
    return name.equals(HaBridge.MAP) ? (Map<K, V>) open.ha
      : new SyncMap<>(name, () -> open.node.view().now(), put -> open.sidecar.await(() -> open.node.write(put)));
  }

  /** Runs work on the node's thread, and answers on a thread of the application. */
  <T> void call(Function<ClusterNode, Future<T>> work, Completable<T> promise) {
    if (isActive()) {
      Running open = joined();
      open.sidecar.call(() -> work.apply(open.node),
        (result, failure) -> open.sidecar.answer(() -> promise.complete(result, failure)));
    } else {
      promise.fail(inactive());
    }
  }

  private ClusterException inactive() {
    return leaving.get() ? ClusterManagerExceptions.left() : notJoined();
  }

  private Running joined() {
    return running.orElseThrow(RaftClusterManager::notJoined);
  }

  private static ClusterException notJoined() {
    return new ClusterException(Reason.NOT_JOINED, "this node has not joined a cluster yet: wait for the Future of"
      + " buildClustered");
  }
}
