package io.rafty.vertx.sim;

import io.rafty.vertx.Codec;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.BusyJournal;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.shared.Election;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.RaftSemaphore;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.ServiceRegistry;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.shared.SimulatedSharedData;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Counter;
import io.vertx.ext.web.Router;

/** Creates production objects from this class's own loader. Mutations load this class again, with mutated code. */
public final class PlainNodes implements Nodes {

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    return LocalNode.create(env, options, log, snapshots, StateMachines.of(machine), peers);
  }

  @Override
  public Log log(Disk disk, int segmentBytes) {
    return FileLog.create(disk, segmentBytes);
  }

  @Override
  public StateMachine shared() {
    return SharedStateMachine.create();
  }

  @Override
  public Sharing sharing(Env env, RaftNode node, SharedDataOptions options) {
    return new Shared(SimulatedSharedData.create(env, node, options));
  }

  private record Shared(RaftSharedData data) implements Sharing {

    @Override
    public Future<FencedLock> lock(String name, long timeoutMillis) {
      return data.getLockWithTimeout(name, timeoutMillis);
    }

    @Override
    public RaftSemaphore semaphore(String name, int permits) {
      return data.semaphore(name, permits);
    }

    @Override
    public Election election(String name) {
      return data.election(name);
    }

    @Override
    public Future<Counter> counter(String name) {
      return data.getCounter(name);
    }

    @Override
    public Future<RaftMap<String, Buffer>> map(String name) {
      return data.getAsyncMap(name);
    }

    @Override
    public Future<RaftMap<Buffer, Buffer>> binaryMap(String name) {
      Codec<Buffer> bytes = Codec.of(same -> same, same -> same);
      return data.getAsyncMap(name, bytes, bytes);
    }

    @Override
    public ServiceRegistry services() {
      return data.services();
    }
  }

  @Override
  public SnapshotStore snapshots(Disk disk) {
    return FileSnapshots.create(disk);
  }

  @Override
  public Log journaled(Env env, Disk ofJournal, Disk ofGroup, int segmentBytes) {
    return new BusyJournal(env, ofJournal, ofGroup, segmentBytes);
  }

  @Override
  public PeersProvider httpPeers(Vertx vertx, RaftOptions options) {
    return HttpPeers.create(vertx, options);
  }

  @Override
  public void mount(Vertx vertx, RaftNode node, RaftOptions options, Router router) {
    RaftOptions open = new RaftOptions(options).setSecurity(new SecurityOptions().setInsecure(true));
    RaftRouter.create(vertx, node, open).mountPeers(router);
  }

  @Override
  public void missing(RaftNode node, String address) {
    ((LocalNode) node).missing(address);
  }
}
