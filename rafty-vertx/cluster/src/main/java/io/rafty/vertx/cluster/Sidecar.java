package io.rafty.vertx.cluster;

import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.spi.cluster.ClusterManager;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * The Vertx instance on which the node runs, and the way there and back. Raft cannot use the application's instance:
 * Vert.x closes all servers and clients before it lets the node leave. And an application that blocks an event loop
 * must not look dead.
 */
final class Sidecar {

  private final Context answers;
  private final Vertx own;
  private final Context loop;

  /** Blocks. */
  Sidecar(Vertx application) {
    VertxInternal theirs = (VertxInternal) application;
    this.answers = theirs.createEventLoopContext();
    this.own = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1)
      .setInternalBlockingPoolSize(1).setUseDaemonThread(true)
      // pods come and go sooner than their records expire
      .setAddressResolverOptions(new AddressResolverOptions(theirs.nameResolver().options())
        .setCacheMinTimeToLive(0).setCacheMaxTimeToLive(1).setCacheNegativeTimeToLive(0)));
    this.loop = ((VertxInternal) own).createEventLoopContext();
  }

  /** Empty if the instance is not clustered. */
  static Optional<ClusterManager> managerOf(Vertx application) {
    return Optional.ofNullable(((VertxInternal) application).clusterManager());
  }

  Vertx vertx() {
    return own;
  }

  /** Runs work on the node's thread. The result has no context. */
  <T> Future<T> call(Supplier<Future<T>> work) {
    Promise<T> result = Promise.promise();
    call(work, result);
    return result.future();
  }

  /** Runs work on the node's thread, and passes on the result there. */
  <T> void call(Supplier<Future<T>> work, Completable<T> result) {
    try {
      loop.runOnContext(hop -> Future.succeededFuture().compose(begun -> work.get()).onComplete(result));
    } catch (RejectedExecutionException closed) {
      result.fail(ClusterException.left());
    }
  }

  /** Runs code of the application on one of its own event loops, in the order of these calls. */
  void answer(Runnable task) {
    try {
      answers.runOnContext(hop -> task.run());
    } catch (RejectedExecutionException closed) {
      task.run();
    }
  }

  /** Uses the resolver of connections, since a {@code DnsClient} knows no search domains. */
  Future<List<String>> resolve(String name) {
    return ((VertxInternal) own).nameResolver().resolveAll(name)
      .map(all -> all.stream().map(found -> found.getAddress().getHostAddress()).toList());
  }

  Future<Void> close() {
    return own.close();
  }
}
