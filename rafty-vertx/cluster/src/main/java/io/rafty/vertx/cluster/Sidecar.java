package io.rafty.vertx.cluster;

import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.file.FileResolver;
import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * The Vertx instance on which the node runs, and the way there and back. Raft cannot use the application's instance:
 * Vert.x closes all servers and clients before it lets the node leave. And an application that blocks an event loop
 * must not look dead.
 */
final class Sidecar {

  /** A resolver of its own would need a temporary folder, which the application may have moved or turned off. */
  private record BorrowedFiles(FileResolver lender) implements FileResolver {

    @Override
    public File resolve(String name) {
      return lender.resolve(name);
    }

    @Override
    public void close() {
    }
  }

  private final Context answers;
  private final Vertx own;
  private final Context loop;
  /** A closed Vertx drops its timers and tasks, so calls that wait for them would never end. */
  private final Set<Promise<?>> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** Blocks. */
  Sidecar(Vertx application) {
    VertxInternal theirs = (VertxInternal) application;
    this.answers = theirs.createEventLoopContext();
    this.own = VertxBootstrap.create().options(new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1)
      .setInternalBlockingPoolSize(1).setUseDaemonThread(true)
      // pods come and go sooner than their records expire
      .setAddressResolverOptions(new AddressResolverOptions(theirs.nameResolver().options())
        .setCacheMinTimeToLive(0).setCacheMaxTimeToLive(1).setCacheNegativeTimeToLive(0)))
      .fileResolver(new BorrowedFiles(theirs.fileResolver())).init().vertx();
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
    Promise<T> once = Promise.promise();
    open.add(once);
    once.future().onComplete((value, failure) -> {
      open.remove(once);
      result.complete(value, failure);
    });
    if (closed || !runs(loop, () -> Future.succeededFuture().compose(begun -> work.get())
      .onComplete(once::tryComplete, once::tryFail))) {
      once.tryFail(ClusterException.left());
    }
  }

  /** Blocks until work on the node's thread is done. {@code Future.await} is not allowed on a worker. */
  <T> T await(Supplier<Future<T>> work) {
    try {
      return call(work).toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException wrapped) {
      throw wrapped.getCause() instanceof RuntimeException cause ? cause : wrapped;
    }
  }

  /** Takes a result from another thread to the node's, unless the node has left. */
  <T> Future<T> back(Future<T> elsewhere) {
    return Future.future(here -> elsewhere.onComplete(result -> runs(loop, () -> here.handle(result))));
  }

  /** Runs code of the application on one of its own event loops, in the order of these calls. */
  void answer(Runnable task) {
    if (!runs(answers, task)) {
      task.run();
    }
  }

  private static boolean runs(Context context, Runnable task) {
    try {
      context.runOnContext(hop -> task.run());
      return true;
    } catch (RejectedExecutionException ended) {
      return false;
    }
  }

  /** Uses the resolver of connections, since a {@code DnsClient} knows no search domains. */
  Future<List<String>> resolve(String name) {
    return ((VertxInternal) own).nameResolver().resolveAll(name)
      .map(all -> all.stream().map(found -> found.getAddress().getHostAddress()).toList());
  }

  Future<Void> close() {
    closed = true;
    open.forEach(call -> call.tryFail(ClusterException.left()));
    return own.close();
  }
}
