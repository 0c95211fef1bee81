package io.rafty.vertx.examples.shards;

import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Step;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * One service on a fixed number of groups, which every server runs.
 *
 * @param all the shards, in the order of their numbers
 */
record Shards<E>(List<ServiceNode<E>> all) {

  private static final long RETRY_MILLIS = 200;

  /** Tells a service which shard it is. */
  record Shard(int number, int count) {

    /**
     * Returns an id that is unique among all shards, and that {@link Shards#ofId} maps to this shard. With more than
     * four shards, the ids after a restore are too large for JavaScript, unless the restore has {@code --next-id}.
     */
    long newId(Step<?> step) {
      return Math.addExact(Math.multiplyExact(step.newId(), count), number);
    }
  }

  record Layout(Cell<Integer> count) { }

  /** Stores the number of shards unless a number is already stored. The result is the stored number. */
  record StoreCount(int count) implements Command<Integer> { }

  /** The shard of a key. Never change this hash. CRC-32 is the same in every JVM, and in other languages. */
  ServiceNode<E> ofKey(String key) {
    CRC32 hash = new CRC32();
    hash.update(key.getBytes(StandardCharsets.UTF_8));
    return all.get(Math.floorMod(hash.getValue(), all.size()));
  }

  /** The shard that has created an id with {@link Shard#newId}. */
  ServiceNode<E> ofId(long id) {
    return all.get(Math.floorMod(id, all.size()));
  }

  /**
   * Deploys the groups {@code NAME-0}, {@code NAME-1} and so on, once the group {@code NAME-layout} has confirmed their
   * number. A wrong number therefore never creates a shard. If the Future fails, stop the server.
   *
   * @param wait how long to retry the confirmation. At the first start, all servers must come up within this time
   */
  static <E> Future<Shards<E>> deploy(Vertx vertx, RaftGroups groups, String name, int count, Duration wait,
                                      Function<Shard, Service<?, E>> serviceOfShard) {
    if (count < 1) {
      throw new IllegalArgumentException("'" + name + "' cannot have " + count + " shards; allowed: 1 or more");
    }
    List<Service<?, E>> services = IntStream.range(0, count).mapToObj(number -> new Shard(number, count))
      .map(serviceOfShard).toList();
    // A new server can only join a service of the same name. With the number in the name, a server with a wrong number
    // cannot become a voter, which would count against the majority after that server has stopped.
    Service<Layout, Void> layout = Service.create(name + " in " + count + " shards", Layout.class)
      .command(StoreCount.class, (state, store, step) -> state.count().update(old -> old == 0 ? store.count() : old));
    long deadline = System.nanoTime() + wait.toNanos();
    return deployGroup(vertx, groups, name + "-layout", layout)
      .compose(node -> confirm(vertx, node, name, count, deadline))
      .compose(confirmed -> Future.all(IntStream.range(0, count)
        .mapToObj(number -> deployGroup(vertx, groups, name + "-" + number, services.get(number))).toList()))
      .map(deployed -> new Shards<>(List.copyOf(deployed.<ServiceNode<E>>list())));
  }

  private static <E> Future<ServiceNode<E>> deployGroup(Vertx vertx, RaftGroups groups, String name,
                                                        Service<?, E> service) {
    RaftVerticle group = groups.verticle(name, service.newMachine());
    return vertx.deployVerticle(group).map(id -> service.on(group.node()));
  }

  private static Future<Void> confirm(Vertx vertx, ServiceNode<Void> layout, String name, int count, long deadline) {
    return layout.request(new StoreCount(count)).transform(stored -> {
      if (stored.succeeded()) {
        return stored.result() == count ? Future.succeededFuture() : Future.failedFuture(new IllegalStateException(
          "'" + name + "' has " + stored.result() + " shards, not " + count + ": start with " + stored.result()));
      }
      return System.nanoTime() - deadline < 0
        ? vertx.timer(RETRY_MILLIS).compose(later -> confirm(vertx, layout, name, count, deadline))
        : Future.failedFuture(new IllegalStateException("the cluster has not confirmed that '" + name + "' has " + count
          + " shards: check that the other servers are running, and have the same number", stored.cause()));
    });
  }
}
