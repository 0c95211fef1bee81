package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.cluster.internal.ClusterNode;
import io.rafty.vertx.cluster.internal.MarkerFile;
import io.rafty.vertx.cluster.internal.directory.View;
import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.cluster.internal.group.RollCallResponse;
import io.rafty.vertx.cluster.internal.group.SavedMarkers;
import io.rafty.vertx.cluster.internal.group.Storage;
import io.rafty.vertx.cluster.internal.vertx.ClusterData;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.options.HostNames;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Cluster managers with real data folders, but without sockets: their ports are only names. The wall clock is fixed at
 * the beginning of 1970, so that it cannot raise lock tokens above the tokens stored in the folders.
 */
public final class InProcessManagers implements AutoCloseable {

  private static final String HOST = "127.0.0.1";

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final InProcessPeers network = InProcessPeers.create();
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final List<RaftNode> replicas = new CopyOnWriteArrayList<>();

  /**
   * Starts a node for each port, and waits until all nodes have joined. The nodes use the subfolders 1, 2 and so on of
   * {@code folder}.
   */
  public List<Node> start(Path folder, List<Integer> ports) {
    List<String> peers = ports.stream().map(port -> HostNames.address(HOST, port)).toList();
    await(onContext(() -> {
      List<Future<Void>> joined = new ArrayList<>();
      for (int port : ports) {
        Node node = new Node(new RaftClusterOptions().setPeers(peers).setHost(HOST).setPort(port)
          .setExpectedNodes(ports.size()).setJoinTimeout(Waiting.HANGS)
          .setDataFolder(folder.resolve(String.valueOf(nodes.size() + 1)).toString()).validate());
        nodes.add(node);
        joined.add(node.manager.join());
      }
      return Future.all(joined);
    }));
    return List.copyOf(nodes);
  }

  private <T> Future<T> onContext(Supplier<Future<T>> work) {
    return Future.future(done -> context.runOnContext(begin ->
      Future.succeededFuture().compose(begun -> work.get()).onComplete(done)));
  }

  /** Stops the replicas without leaving the cluster. */
  @Override
  public void close() {
    replicas.forEach(replica -> await(replica.stop()));
    await(vertx.close());
  }

  /** One cluster manager, with the shared data that it offers to Vert.x. */
  public final class Node {

    private final ClusterNode manager;
    private final ClusterData data;

    private Node(RaftClusterOptions options) {
      Machine machine = new Machine(options);
      this.manager = new ClusterNode(ClusterId.newOrigin(machine), machine, options, new Unobserved());
      this.data = new ClusterData(vertx, machine.env(), manager);
    }

    public AsyncMap<Object, Object> map(String name) {
      return data.map(name);
    }

    public Counter counter(String name) {
      return data.counter(name);
    }

    public Future<Lock> lock(String name) {
      return data.lock(name, Waiting.HANGS);
    }

    /** Repeats a call while the shared data is not available, as when the machine stalls. */
    public <T> T read(Supplier<Future<T>> call) {
      AtomicReference<Future<T>> asked = new AtomicReference<>();
      until("the shared data", () -> {
        asked.set(call.get());
        Throwable failure = await(asked.get().transform(end -> Future.succeededFuture(end.cause())));
        return !(failure instanceof RejectedException || failure instanceof ClusterException refused
          && refused.reason() == ClusterException.Reason.NO_MAJORITY);
      });
      return await(asked.get());
    }
  }

  private final class Machine implements Host {

    private final Env env = Env.of(vertx);
    private final RaftClusterOptions options;

    private Machine(RaftClusterOptions options) {
      this.options = options;
    }

    @Override
    public Env env() {
      return env;
    }

    @Override
    public long wallClock() {
      return 1;
    }

    @Override
    public int port() {
      return options.getPort();
    }

    @Override
    public Future<Boolean> isLocal(String address) {
      return Future.succeededFuture(true);
    }

    @Override
    public Future<List<String>> discover() {
      return Future.succeededFuture(options.getPeers());
    }

    @Override
    public Future<RollCallResponse> ask(String address) {
      return onContext(() -> nodes.stream().filter(node -> node.manager.self().address().equals(address)).findFirst()
        .map(node -> Future.succeededFuture(node.manager.presence(HOST)))
        .orElseGet(() -> Future.failedFuture("no node is at " + address)));
    }

    @Override
    public Future<RollCallResponse> watch(String address, String nodeId) {
      return ask(address);
    }

    @Override
    public Future<RollCallResponse> askThrough(String relay, String address) {
      return ask(address);
    }

    @Override
    public RaftNode serve(String group, RaftOptions ofReplica, Storage storage, StateMachines machines,
                          Supplier<List<String>> seeds, BiFunction<String, Peer, Peer> wrap) {
      LocalNode replica = LocalNode.create(env, new RaftOptions(ofReplica).setRequestTimeout(Waiting.HANGS),
        storage.log(), storage.snapshots(), machines, new PeersProvider() {
          @Override
          public Future<List<String>> addresses() {
            return Future.succeededFuture(seeds.get());
          }

          @Override
          public Peer connect(String address) {
            return wrap.apply(address, network.connect(address));
          }
        }, HostSettings.managed());
      network.register(ofReplica.getAddress(), replica);
      replicas.add(replica);
      return replica;
    }

    @Override
    public Storage dataFolder() {
      return new Storage(FileLog.create(vertx, options.getDataFolder(), RaftOptions.DEFAULT_SEGMENT_BYTES),
        FileSnapshots.create(vertx, options.getDataFolder() + "/snapshots"));
    }

    @Override
    public Future<Optional<String>> readRetirement() {
      return Future.succeededFuture(Optional.empty());
    }

    @Override
    public Future<Void> writeRetirement(String reason) {
      return Future.failedFuture("no folder is a copy here, but one is retired: " + reason);
    }

    @Override
    public Future<Optional<SavedMarkers>> readMarkers() {
      return vertx.executeBlocking(() -> markerFile().read());
    }

    @Override
    public Future<Void> writeMarkers(SavedMarkers markers) {
      return vertx.executeBlocking(() -> {
        markerFile().write(markers);
        return null;
      });
    }

    private MarkerFile markerFile() {
      return new MarkerFile(FolderDisk.of(Path.of(options.getDataFolder())));
    }
  }

  private static final class Unobserved implements View.Observer {

    @Override
    public void nodeChanged(String nodeId, boolean added, List<String> after) {
      // there is no event bus to notify
    }

    @Override
    public boolean wantsUpdatesFor(String address) {
      return false;
    }

    @Override
    public void registrationsChanged(String address, List<RegistrationInfo> all) {
      // the tests need no updates of registrations
    }
  }
}
