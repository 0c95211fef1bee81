package io.rafty.vertx.benchmarks.features;

import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.VerticleCluster;
import io.rafty.vertx.benchmarks.contenders.VerticleCluster.Server;
import io.rafty.vertx.benchmarks.load.Batch;
import io.rafty.vertx.benchmarks.load.Load;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.shared.Watch;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** A shared map, its watch, and a lock. The shared data of each server lives on the event loop of its node. */
public final class SharedDataLoads {

  private static final List<String> KEYS = IntStream.range(0, 10_000).mapToObj(key -> "key-" + key).toList();

  private final Buffer value = Buffer.buffer(new byte[Work.PAYLOAD]);
  private final Map<Server, RaftSharedData> data = new HashMap<>();
  private final VerticleCluster cluster;

  SharedDataLoads(Setup setup) throws InterruptedException {
    cluster = VerticleCluster.start(setup, SharedStateMachine::create);
    RaftMap<String, Buffer> map = map(cluster.leader());
    Iterator<String> keys = KEYS.iterator();
    Batch.fill(answer -> RaftyContender.tell(map.put(keys.next(), value), answer), KEYS.size());
  }

  private RaftSharedData data(Server server) {
    return data.computeIfAbsent(server, _ ->
      server.await(() -> Future.succeededFuture(RaftSharedData.create(server.context().owner(), server.node()))));
  }

  private RaftMap<String, Buffer> map(Server server) {
    RaftSharedData shared = data(server);
    return server.await(() -> shared.getAsyncMap("map"));
  }

  private static String randomKey() {
    return KEYS.get(ThreadLocalRandom.current().nextInt(KEYS.size()));
  }

  private Request putsOrGets(Work work) throws InterruptedException {
    return cluster.request(work, server -> {
      RaftMap<String, Buffer> map = map(server);
      return work.isRead() ? () -> map.get(randomKey()) : () -> map.put(randomKey(), value);
    });
  }

  /** Puts or gets of random keys. */
  public Load entries() {
    return Load.closing(this::putsOrGets);
  }

  /** Puts that end when a watch on a follower has reported them. */
  public Load watched() {
    return step -> {
      Deliveries puts = new Deliveries(putsOrGets(step.work()), 1);
      Server follower = cluster.follower();
      RaftMap<String, Buffer> map = map(follower);
      Watch watch = follower.await(() -> map.watch("", change -> puts.delivered()));
      try {
        return step.measure(puts, List.of());
      } finally {
        watch.close();
      }
    };
  }

  /** All callers acquire and release the same lock. */
  public Load contendedLock() {
    return Load.closing(work -> cluster.request(work, server -> {
      RaftSharedData shared = data(server);
      return () -> shared.getLock("lock").compose(FencedLock::unlock);
    }));
  }
}
