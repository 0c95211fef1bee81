package io.rafty.vertx.testkit;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Provides the real Vert.x instance and folders for the application's state machines. The simulation pauses its clock
 * and waits for each call, so a run does not depend on the threads that a state machine uses.
 */
final class StateMachineTestEnvironment implements AutoCloseable {

  static final String NO_FUTURE = "null was returned instead of a Future";
  private static final String REPLAY = "replay";

  /** The real time that the finished calls have taken, and when the running call began, in nanoseconds. */
  private record CallTime(long finished, OptionalLong runningSince) {

    long total(Env clock) {
      return finished + (runningSince.isPresent() ? clock.nanos() - runningSince.getAsLong() : 0);
    }
  }

  private final TestOptions options;
  private final Function<TestServer, StateMachines> first;
  private final Map<String, Function<TestServer, StateMachines>> upgraded = new HashMap<>();
  private final Path folders;
  private final Vertx vertx;
  private final Env real;
  private final Set<StateMachine> used = Collections.newSetFromMap(new IdentityHashMap<>());
  /** The factory of the latest version. Replays use it, since it knows all commands. */
  private Function<TestServer, StateMachines> newest;
  private volatile CallTime callTime = new CallTime(0, OptionalLong.empty());
  private int replays;
  private boolean stuck;

  StateMachineTestEnvironment(TestOptions options, Function<TestServer, StateMachines> factory) {
    this.options = options;
    this.first = factory;
    this.newest = factory;
    try {
      this.folders = Files.createTempDirectory("rafty-test-");
    } catch (IOException e) {
      throw new UncheckedIOException("the test kit cannot create a folder in java.io.tmpdir", e);
    }
    this.vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true));
    this.real = Env.of(vertx);
  }

  TestOptions options() {
    return options;
  }

  /** The environment with the real clock and the real log. */
  Env real() {
    return real;
  }

  /** A path within the temporary folder that is deleted at the end. */
  Path folder(String name) {
    return folders.resolve(name);
  }

  /** Creates the state machines of a server, on the folder that it had before, if any. They are not open yet. */
  StateMachineInstances create(String id) {
    Function<TestServer, StateMachines> factory = upgraded.getOrDefault(id, id.startsWith(REPLAY) ? newest : first);
    Path folder = folder(id);
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new UncheckedIOException("the test kit cannot create " + folder, e);
    }
    StateMachines machines;
    try {
      machines = Objects.requireNonNull(factory.apply(new TestServer(id, folder, vertx)), "it has returned null");
    } catch (Exception e) {
      throw DetectedBug.of("The factory cannot create the state machine of " + id + ": " + e, e);
    }
    if (!machines.byName().values().stream().allMatch(used::add)) {
      throw DetectedBug.of("The factory has returned an instance for " + id + " that was used before. Create a new one"
        + " in each call, as in: server -> new MyStateMachine()");
    }
    Promise<Context> context = Promise.promise();
    // use a deployment's context, so that the state machine's timers end with its simulated process
    vertx.deployVerticle(own -> {
      context.complete(own);
      return Future.succeededFuture();
    }).await();
    return new StateMachineInstances(this, id, folder, context.future().result(), machines);
  }

  /** Sets the factory for the next starts of a server. */
  void upgrade(String id, Function<TestServer, StateMachines> factory) {
    upgraded.put(id, factory);
    newest = factory;
  }

  /** Returns an unused id for a replay instance. */
  String nextReplay() {
    return REPLAY + ++replays;
  }

  /** Returns an unused id for a replay instance that runs the code from before any upgrade. */
  String nextOldReplay() {
    return "old-" + nextReplay();
  }

  boolean hasUpgraded() {
    return !upgraded.isEmpty();
  }

  /** The real time that all calls have taken so far. May be called from any thread. */
  long millisInCalls() {
    return TimeUnit.NANOSECONDS.toMillis(callTime.total(real));
  }

  /** Makes a call on a context, and waits for its Future. Its time limit begins again if its progress has grown. */
  <T> AsyncResult<T> await(Context context, Supplier<String> what, LongSupplier progress, Supplier<Future<T>> call) {
    callTime = new CallTime(callTime.total(real), OptionalLong.of(real.nanos()));
    try {
      return awaitEnd(context, what, progress, call);
    } finally {
      callTime = new CallTime(callTime.total(real), OptionalLong.empty());
    }
  }

  private <T> AsyncResult<T> awaitEnd(Context context, Supplier<String> what, LongSupplier progress,
                                      Supplier<Future<T>> call) {
    BlockingQueue<AsyncResult<T>> end = new ArrayBlockingQueue<>(1);
    context.runOnContext(nothing -> {
      try {
        Objects.requireNonNull(call.get(), NO_FUTURE).onComplete(result -> end.add(result));
      } catch (Throwable thrown) {
        end.add(Future.failedFuture(thrown));
      }
    });
    try {
      long before;
      do {
        before = progress.getAsLong();
        AsyncResult<T> result = end.poll(options.getCallTimeout(), TimeUnit.MILLISECONDS);
        if (result != null) {
          return result;
        }
      } while (progress.getAsLong() > before);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stuck = true;
      throw DetectedBug.of(what.get() + " had not completed when the test was interrupted.", e);
    }
    stuck = true;
    throw DetectedBug.of(what.get() + " has not completed after " + options.getCallTimeout() + " ms. Complete its"
      + " Future on every path, and do not wait for a later call. If it is only slow, raise"
      + " TestOptions.setCallTimeout.");
  }

  /** True once a call has timed out. It may be blocking the event loop, so nothing should wait for that loop again. */
  boolean stuck() {
    return stuck;
  }

  @Override
  public void close() {
    Future<Void> closed = vertx.close();
    if (!stuck) {
      closed.await();
    }
    try {
      StateMachineFolderOperations.delete(folders);
    } catch (IOException e) {
      throw new UncheckedIOException("the test kit cannot delete " + folders + ": is a database still open?", e);
    }
  }
}
