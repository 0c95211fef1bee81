package io.rafty.vertx.cluster;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.group.ApplicationIdentity;
import io.rafty.vertx.cluster.internal.group.Fields;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.cluster.internal.group.NodeAddresses;
import io.rafty.vertx.cluster.internal.group.RollCallResponse;
import io.rafty.vertx.cluster.internal.group.SavedMarkers;
import io.rafty.vertx.cluster.internal.group.Storage;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.testkit.internal.PeerRequestAdapter;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** One process on a simulated machine. */
final class SimHost implements Host {

  private final Fleet fleet;
  private final SimNode owner;
  private final SimEnv env;
  private final Optional<SlowDisk> disk;
  private final long clockError;
  private final Promise<RollCallResponse> connections = Promise.promise();
  private final Map<String, RaftNode> served = new HashMap<>();
  private final Set<String> watchers = new HashSet<>();
  private final Map<String, Integer> responses = new HashMap<>();

  SimHost(Fleet fleet, SimNode owner, Runnable afterTask) {
    RandomGenerator random = fleet.world.split();
    this.fleet = fleet;
    this.owner = owner;
    this.clockError = random.nextLong(1000);
    this.env = new SimEnv(fleet.world, random, new SimClock(fleet.world, random.nextDouble(0.99, 1.01)), afterTask) {
      @Override
      public long now() {
        if (inContext() && !paused()) {
          fleet.beforeClockRead.accept(owner);
        }
        return super.now();
      }
    };
    this.disk = fleet.newDisk(env);
  }

  @Override
  public SimEnv env() {
    return env;
  }

  @Override
  public long wallClock() {
    return fleet.wallClock() + clockError + fleet.clockErrors.getOrDefault(owner.address, 0L);
  }

  @Override
  public int port() {
    boolean sharesMachine = new NodeAddresses(fleet.options).onLoopback() || owner.address.startsWith("127.");
    return sharesMachine ? Integer.parseInt(owner.address.split(":")[1]) : RaftClusterOptions.DEFAULT_PORT;
  }

  @Override
  public void log(Env.Level level, String line) {
    fleet.world.tell(owner + ": " + line);
  }

  @Override
  public Future<Boolean> isLocal(String address) {
    String host = address.split(":")[0];
    return Future.succeededFuture(host.equals(owner.address.split(":")[0]) || host.startsWith("127."));
  }

  @Override
  public Future<List<String>> discover() {
    return !fleet.options.getPeers().isEmpty() ? Future.succeededFuture(fleet.options.getPeers())
      : Future.future(found -> env.schedule(fleet.dnsDelay(), () -> fleet.lookUp(owner).onComplete(found)));
  }

  @Override
  public Future<RollCallResponse> ask(String address) {
    if (fleet.denies(address)) {
      return Future.future(answer -> env.schedule(1, () -> answer.fail(denial(address))));
    }
    if (fleet.isForeign(address)) {
      return Future.future(answer -> env.schedule(1,
        () -> answer.complete(RollCallResponse.forOtherApplication(new ApplicationIdentity("another", "", "",
          false)))));
    }
    return call(address, there -> Future.succeededFuture(presenceOf(there)));
  }

  /** A real node responds every few seconds. More than the first response would only slow the simulation down. */
  @Override
  public Future<RollCallResponse> watch(String address, String nodeId) {
    return call(address, there -> !there.id.equals(nodeId) ? Future.succeededFuture(presenceOf(there))
      : Future.future(answer -> {
        there.host.connections.future().onFailure(answer::tryFail);
        if (there.host.watchers.add(owner.id) || fleet.respondsToEveryPoll) {
          there.host.env.schedule(Fleet.NODE_TIMEOUT / 2, () -> answer.tryComplete(presenceOf(there)));
        }
      }));
  }

  /** How many roll calls and long polls of this node that node has responded to. */
  int responsesFrom(SimNode there) {
    return responses.getOrDefault(there.id, 0);
  }

  private RollCallResponse presenceOf(SimNode there) {
    responses.merge(there.id, 1, Integer::sum);
    RollCallResponse response = there.manager.presence(fleet.callerHost(owner));
    boolean withoutClock = fleet.withoutClockReports.contains(owner.address)
      || fleet.withoutClockReports.contains(there.address);
    boolean blind = fleet.withoutFolderReports.contains(owner.address);
    if (!withoutClock && !blind && !fleet.withoutFolderReports.contains(there.address)) {
      return response;
    }
    JsonObject json = response.toJson();
    json.remove(withoutClock ? "clock" : "folder");
    if (blind && response.replicaIn(DataGroup.NAME).isPresent()) {
      // Without the members, the asking node cannot recognize a second leader.
      json.getJsonArray("seats").getJsonObject(response.replicas().size() - 1).put("members", List.of());
    }
    return RollCallResponse.of(Fields.of(json.toBuffer()));
  }

  /** As the operating system does when the process has ended. */
  void resetConnections() {
    connections.tryFail(new SocketException("Connection reset"));
  }

  @Override
  public Future<RollCallResponse> askThrough(String relay, String address) {
    return call(relay, there -> there.host.ask(address).onSuccess(answer -> there.manager.met(address)));
  }

  private <A> Future<A> call(String target, Function<SimNode, Future<A>> handler) {
    return fleet.errors.sendRollCall(owner, target, () -> send(target,
      there -> fleet.unauthorized.test(owner, there) ? Future.failedFuture(denial(target)) : handler.apply(there)));
  }

  private static RejectedException denial(String address) {
    return new RejectedException(RejectedException.Reason.NOT_ALLOWED, address + " denies access");
  }

  private <A> Future<A> send(String target, Function<SimNode, Future<A>> handler) {
    String address = fleet.route(owner, target);
    Promise<A> answer = Promise.promise();
    Handler<AsyncResult<A>> reply = result -> fleet.network.sendOnce(address, owner.answersAt,
      () -> env.run(() -> answer.handle(result)));
    fleet.network.sendOnce(owner.address, address, () -> fleet.at(address)
      .filter(there -> !fleet.rejects(owner.address, address)).ifPresentOrElse(there ->
        there.run(() -> handler.apply(there).onComplete(reply)), () -> {
        if (fleet.refuses(address)) {
          reply.handle(Future.failedFuture(new ConnectException("Connection refused: " + address)));
        }
      }));
    return answer.future();
  }

  @Override
  public RaftNode serve(String group, RaftOptions options, Storage storage, StateMachines machines,
                        Supplier<List<String>> seeds, BiFunction<String, Peer, Peer> wrap) {
    if (fleet.hasShortLogs()) {
      options.setSnapshots(new SnapshotOptions().setLogBytes(fleet.nodes().size() > 20 ? 200_000 : 4096)
        .setChunkBytes(1024));
    }
    Storage mounted = disk.filter(any -> storage.equals(dataFolder())).map(slow -> slow.mount(storage)).orElse(storage);
    LocalNode node = LocalNode.create(env, options, mounted.log(), mounted.snapshots(),
      group.equals(Directory.GROUP) ? owner.watch(machines) : machines, new PeersProvider() {
        @Override
        public Future<List<String>> addresses() {
          return Future.succeededFuture(seeds.get());
        }

        @Override
        public Peer connect(String address) {
          return wrap.apply(address, new Connection(group, address.split("/")[0]));
        }
      }, HostSettings.managed());
    node.onEvent(event -> {
      if (event instanceof RaftEvent.Stopped) {
        node.ended().onFailure(cause ->
          fleet.broken(Guarantee.NO_FAILURE, owner + " has failed: " + cause).initCause(cause));
      }
    });
    served.put(group, node);
    node.onEvent(event -> fleet.check(!(event instanceof RaftEvent.Diverged) || fleet.replicasMayDiverge,
      Guarantee.EQUAL_REPLICAS, () -> owner + " reports " + event + " in " + group));
    return node.onChange(state -> {
      fleet.voters.changed(group, state);
      if (group.equals(DataGroup.NAME)) {
        fleet.data.held(owner, state);
      }
    });
  }

  /** The Raft node that runs in a group. */
  Optional<NodeState> state(String group) {
    return Optional.ofNullable(served.get(group)).map(RaftNode::state).filter(NodeState::running);
  }

  @Override
  public Storage dataFolder() {
    return fleet.folder(owner.address);
  }

  @Override
  public Future<Optional<String>> readRetirement() {
    return Future.succeededFuture(Optional.ofNullable(fleet.retirements.get(dataFolder())));
  }

  @Override
  public Future<Void> writeRetirement(String reason) {
    fleet.check(fleet.hasCopies(), Guarantee.HEALS, () -> owner + " retires a folder without a copy: " + reason);
    fleet.retirements.put(dataFolder(), reason);
    return Future.succeededFuture();
  }

  @Override
  public Future<Optional<SavedMarkers>> readMarkers() {
    return fleet.markerFileFails.test(owner.address) ? Future.failedFuture(new IOException("Input/output error"))
      : Future.succeededFuture(Optional.ofNullable(fleet.markerFiles.get(dataFolder())));
  }

  /** If the process dies before the file is synced, the folder keeps the old file. */
  @Override
  public Future<Void> writeMarkers(SavedMarkers markers) {
    if (fleet.markerFileFails.test(owner.address)) {
      return Future.failedFuture(new IOException("Input/output error"));
    }
    Storage folder = dataFolder();
    return disk.map(slow -> slow.syncAndRename(markers.toJson().toBuffer().length())).orElse(Future.succeededFuture())
      .onSuccess(synced -> fleet.markerFiles.put(folder, markers));
  }

  /** Passes messages as they are: other simulations cover the codec. */
  private final class Connection implements Peer, PeerRequestAdapter, BuiltInMarker {

    private final String group;
    private final String address;

    Connection(String group, String address) {
      this.group = group;
      this.address = address;
    }

    @Override
    public <Q, A> Future<A> call(PeerRequestType<Q, A> kind, Q request) {
      if (group.equals(DataGroup.NAME) && fleet.lostDataRequests.test(kind)) {
        return Promise.<A>promise().future();
      }
      return fleet.errors.sendRaftMessage(owner, address, () -> send(address,
        there -> Optional.ofNullable(there.host.served.get(group))
          .map(node -> kind.method().apply(node.endpoint(), request))
          .orElseGet(() -> Future.failedFuture("no group '" + group + "' at " + address))));
    }

    @Override
    public Future<Void> close() {
      return Future.succeededFuture();
    }
  }
}
