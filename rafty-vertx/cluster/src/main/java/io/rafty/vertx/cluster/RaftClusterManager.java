package io.rafty.vertx.cluster;

import io.rafty.vertx.cluster.ClusterException.Reason;
import io.rafty.vertx.http.PeerAddress;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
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

  private static final String CONFIG_PROPERTY = "rafty.cluster.config";
  private static final String CONFIG_RESOURCE = "rafty-cluster.json";

  /** What exists once the node listens. */
  private record Running(Sidecar sidecar, ClusterNode node, ClusterData data, Listeners listeners) {
  }

  private final Optional<RaftClusterOptions> given;
  private volatile Vertx vertx;
  private volatile String nodeId;
  private volatile NodeInfo nodeInfo;
  private volatile RegistrationListener registrationListener = new RegistrationListener() { };
  private final NodeEvents events = new NodeEvents();
  private volatile Optional<Running> running = Optional.empty();
  private volatile boolean active;

  /**
   * For the {@code ServiceLoader}. When the node joins, it reads its options as JSON from the file that the system
   * property {@code rafty.cluster.config} names, or else from {@code rafty-cluster.json} on the class path, if there is
   * one.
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
   */
  public static RaftClusterManager create(RaftClusterOptions options) {
    return new RaftClusterManager(options);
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
    return ask(ClusterNode::overview);
  }

  /**
   * The first hundred event bus addresses that begin with a prefix, sorted by name.
   *
   * @return completes and fails as {@link #overview()} does
   */
  public Future<List<ClusterOverview.Address>> addresses(String prefix) {
    return ask(node -> node.view().addresses().startingWith(prefix));
  }

  private <T> Future<T> ask(Function<ClusterNode, T> question) {
    Future<T> answer = Future.future(result -> call(node -> Future.succeededFuture(question.apply(node)), result));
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
    vertx.executeBlocking(() -> {
      RaftClusterOptions options = given.isPresent() ? given.get() : configured(loader);
      nodeId = UUID.randomUUID().toString();
      Sidecar sidecar = new Sidecar(vertx);
      sidecar.call(() -> start(sidecar, options), (joined, failure) -> sidecar.answer(() -> {
        active = failure == null;
        (active ? Future.<Void>succeededFuture() : sidecar.close())
          .onComplete(over -> sidecar.answer(() -> promise.complete(null, failure)));
      }));
      return null;
    }, false).onFailure(promise::fail);
  }

  private static RaftClusterOptions configured(ClassLoader loader) {
    String file = System.getProperty(CONFIG_PROPERTY, "");
    try (InputStream json = file.isEmpty() ? loader.getResourceAsStream(CONFIG_RESOURCE)
      : Files.newInputStream(Path.of(file))) {
      return json == null ? new RaftClusterOptions()
        : new RaftClusterOptions(new JsonObject(Buffer.buffer(json.readAllBytes()))).validate();
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException("the options in " + (file.isEmpty() ? CONFIG_RESOURCE : file)
        + " cannot be used: " + (e instanceof IOException ? e : e.getMessage()), e);
    }
  }

  private Future<Void> start(Sidecar sidecar, RaftClusterOptions options) {
    return HttpHost.open(sidecar.vertx(), nodeId, options, sidecar::resolve).compose(host -> {
      Listeners listeners = new Listeners(sidecar, events, () -> registrationListener);
      ClusterNode node = new ClusterNode(nodeId, host, options, listeners);
      host.answerFor(node);
      running = Optional.of(new Running(sidecar, node, new ClusterData(vertx, host.env(), node::sharedData),
        listeners));
      return node.join().recover(failure -> node.leave().transform(left -> Future.failedFuture(failure)));
    });
  }

  @Override
  public void leave(Completable<Void> promise) {
    active = false;
    running.ifPresentOrElse(open -> open.sidecar.call(() -> {
      events.close();
      return open.node.leave();
    }).onComplete(left -> open.sidecar.close().onComplete(closed -> open.sidecar.answer(promise::succeed))),
      promise::succeed);
  }

  @Override
  public boolean isActive() {
    return active;
  }

  @Override
  public String getNodeId() {
    return nodeId;
  }

  /** During a node event, the nodes at that event. While this node is isolated, those that answer it. */
  @Override
  public List<String> getNodes() {
    return events.moment().or(() -> running.map(open -> open.node.view().now())).orElse(View.Moment.NOTHING).nodes();
  }

  @Override
  public void nodeListener(NodeListener listener) {
    events.listener(listener);
  }

  @Override
  public void setNodeInfo(NodeInfo info, Completable<Void> promise) {
    nodeInfo = info;
    call(node -> node.describe(info), promise);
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
    RaftClusterOptions options = joined().node.self().options();
    String reached = clusterPublicHost();
    return options.getPublicHost().isEmpty() && reached.matches("[\\d.]+|.*:.*") ? reached : options.bindHost();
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

  /** Never fails: a node that has left has no registrations. */
  @Override
  public void removeRegistration(String address, RegistrationInfo info, Completable<Void> promise) {
    call(node -> node.removeRegistration(address, info), (removed, left) -> promise.succeed());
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
  public <K, V> Map<K, V> getSyncMap(String name) {
    Running open = joined();
    return new SyncMap<>(name, () -> open.node.view().now(),
      put -> open.sidecar.call(() -> open.node.put(put)).toCompletionStage().toCompletableFuture().join());
  }

  private <T> void call(Function<ClusterNode, Future<T>> work, Completable<T> promise) {
    if (active) {
      Running open = joined();
      open.sidecar.call(() -> work.apply(open.node),
        (result, failure) -> open.sidecar.answer(() -> promise.complete(result, failure)));
    } else {
      promise.fail(nodeInfo == null ? notJoined() : ClusterException.left());
    }
  }

  private Running joined() {
    return running.orElseThrow(RaftClusterManager::notJoined);
  }

  private static ClusterException notJoined() {
    return new ClusterException(Reason.NOT_JOINED, "this node has not joined a cluster yet: wait for the Future of"
      + " buildClustered");
  }
}
