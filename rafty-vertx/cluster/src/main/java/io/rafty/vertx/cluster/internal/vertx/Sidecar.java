package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.cluster.internal.group.ClusterManagerExceptions;
import io.rafty.vertx.http.NameResolver;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.file.FileResolver;
import java.io.File;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The Vertx instance on which the node runs, and the way there and back. Raft cannot use the application's instance:
 * Vert.x closes all servers and clients before it lets the node leave. And an application that blocks an event loop
 * must not look dead.
 */
public final class Sidecar {

  private static final long CLOSE_MILLIS = 2_000;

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
  private final ContextInternal loop;
  /** A closed Vertx drops its timers and tasks, so calls that wait for them would never end. */
  private final Set<Promise<?>> open = ConcurrentHashMap.newKeySet();
  private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
  private final AtomicInteger backlog = new AtomicInteger();
  private volatile boolean closed;

  /** Blocks. */
  public Sidecar(Vertx application) {
    VertxInternal theirs = (VertxInternal) application;
    this.answers = theirs.createEventLoopContext();
    this.own = VertxBootstrap.create().options(new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1)
      .setInternalBlockingPoolSize(1).setUseDaemonThread(true)
      .setAddressResolverOptions(theirs.nameResolver().options()))
      .fileResolver(new BorrowedFiles(theirs.fileResolver())).init().vertx();
    this.loop = ((VertxInternal) own).createEventLoopContext();
  }

  /** Empty if the instance is not clustered. */
  public static Optional<ClusterManager> managerOf(Vertx application) {
    return Optional.ofNullable(((VertxInternal) application).clusterManager());
  }

  /** True from the start of {@code Vertx.close()}, long before the node is told to leave. */
  public static boolean isClosing(Vertx application) {
    return ((VertxInternal) application).closeFuture().isClosed();
  }

  public Vertx vertx() {
    return own;
  }

  /** Runs work on the node's thread. The result has no context. */
  public <T> Future<T> call(Supplier<Future<T>> work) {
    Promise<T> result = Promise.promise();
    call(work, result);
    return result.future();
  }

  /** Runs work on the node's thread, and passes on the result there. */
  public <T> void call(Supplier<Future<T>> work, Completable<T> result) {
    Promise<T> once = Promise.promise();
    open.add(once);
    once.future().onComplete((value, failure) -> {
      open.remove(once);
      result.complete(value, failure);
    });
    if (closed || !queued(() -> Future.succeededFuture().compose(begun -> work.get())
      .onComplete(once::tryComplete, once::tryFail))) {
      once.tryFail(ClusterManagerExceptions.left());
    }
  }

  private boolean queued(Runnable call) {
    calls.add(call);
    return backlog.getAndIncrement() > 0 || runs(loop, this::takeTurn);
  }

  /**
   * A closing Vertx removes all its consumers at once. Netty would run all those tasks before it looks at sockets and
   * timers, and the node would look dead; so the rest of a flood waits for a later pass.
   */
  private void takeTurn() {
    Env env = Env.of(own);
    BulkWork work = new BulkWork(env);
    work.begin(env.now());
    do {
      // reports what a call throws, and goes on
      loop.dispatch(calls.remove());
      work.spendTimed(0);
      if (backlog.decrementAndGet() == 0) {
        return;
      }
    } while (work.hasTime());
    work.pause(this::takeTurn);
  }

  /** Blocks until work on the node's thread is done. {@code Future.await} is not allowed on a worker. */
  public <T> T await(Supplier<Future<T>> work) {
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
  public void answer(Runnable task) {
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

  /** Uses the resolver of connections. */
  public Future<List<String>> resolve(String name) {
    return NameResolver.create(own).lookUp(name, false)
      .map(all -> all.stream().map(InetAddress::getHostAddress).toList());
  }

  /**
   * Vert.x 5.2 may never finish closing an HTTP client that is still connecting to a silent address. Then its event
   * loops are stopped by force, which closes all sockets. A closing Vertx has no timers.
   */
  public Future<Void> close() {
    closed = true;
    open.forEach(call -> call.tryFail(ClusterManagerExceptions.left()));
    Promise<Void> over = Promise.promise();
    own.close().onComplete(done -> over.tryComplete());
    CompletableFuture.delayedExecutor(CLOSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run).execute(() -> {
      if (!over.future().isComplete()) {
        VertxInternal stuck = (VertxInternal) own;
        stuck.eventLoopGroup().shutdownGracefully(0, 0, TimeUnit.SECONDS);
        stuck.acceptorEventLoopGroup().shutdownGracefully(0, 0, TimeUnit.SECONDS);
        answer(over::tryComplete);
      }
    });
    return over.future();
  }
}
