package io.rafty.vertx.internal.node;

import io.rafty.vertx.Printable;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.util.WakeupBatcher;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.logging.Logger;
import io.vertx.core.internal.logging.LoggerFactory;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** A Vert.x context as the environment of a node. Only this class uses the real clock and real randomness. */
final class VertxEnv implements Env {

  /** {@link System#nanoTime} may be negative, but a deadline of 0 must mean "now" for a node. */
  private static final long NANOS_ORIGIN = Math.min(0, System.nanoTime());
  private static final Logger LOGGER = LoggerFactory.getLogger("io.rafty.vertx");
  /** Room for a few texts that were shortened and then escaped. */
  private static final int MAX_LINE_CHARS = 64_000;
  private static final TagExtractor<List<Map.Entry<String, String>>> TAGS = new TagExtractor<>() {
    @Override
    public int len(List<Map.Entry<String, String>> tags) {
      return tags.size();
    }

    @Override
    public String name(List<Map.Entry<String, String>> tags, int index) {
      return tags.get(index).getKey();
    }

    @Override
    public String value(List<Map.Entry<String, String>> tags, int index) {
      return tags.get(index).getValue();
    }
  };

  private static final ThreadLocal<Map<Class<?>, Object>> OF_EVENT_LOOP = ThreadLocal.withInitial(HashMap::new);

  private final Vertx vertx;
  private final ContextInternal context;
  private final RandomGenerator random = new SplittableRandom();

  VertxEnv(Vertx vertx, Context context) {
    this.vertx = vertx;
    this.context = (ContextInternal) context;
  }

  static Context withoutRequest(Context context) {
    return ((ContextInternal) context).unwrap();
  }

  static <T> T outsideRequest(Supplier<T> work) {
    ContextInternal current = ContextInternal.current();
    if (current == null || !current.isDuplicate()) {
      return work.get();
    }
    ContextInternal verticle = current.unwrap();
    ContextInternal before = verticle.beginDispatch();
    try {
      return work.get();
    } finally {
      verticle.endDispatch(before);
    }
  }

  @Override
  public long wallClock() {
    return System.currentTimeMillis();
  }

  @Override
  public long heap() {
    return HeapShare.heap();
  }

  @Override
  public HeapUsage heapUsage() {
    return HeapUsage.PROCESS;
  }

  @Override
  public Timer watch(Runnable task) {
    return Watchdog.add(task);
  }

  @Override
  public long now() {
    return TimeUnit.NANOSECONDS.toMillis(nanos());
  }

  @Override
  public long nanos() {
    return System.nanoTime() - NANOS_ORIGIN;
  }

  @Override
  public boolean inContext() {
    // the current context is the same within executeBlocking, but the thread is another one
    return context.isRunningOnContext();
  }

  @Override
  public boolean sharesThread() {
    return context.inThread();
  }

  @Override
  public <T> T sharedOnEventLoop(Class<T> type, Supplier<T> create) {
    if (context.isEventLoopContext()) {
      return type.cast(OF_EVENT_LOOP.get().computeIfAbsent(type, first -> create.get()));
    }
    if (context.get(type) == null) {
      context.put(type, create.get());
    }
    return type.cast(context.get(type));
  }

  /** The context reports what the task throws. */
  @Override
  public void runWithContext(Runnable task) {
    context.dispatch(task);
  }

  @Override
  public void execute(Runnable task) {
    context.runOnContext(nothing -> task.run());
  }

  @Override
  public void pass(Runnable task) {
    WakeupBatcher.pass(context, task);
  }

  /** Unlike a timer of Vert.x, this has no minimum delay, and does not end with the context's verticle. */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // the context reports failures
  public void afterNetwork(Runnable task) {
    context.nettyEventLoop().schedule(() -> execute(task), 0, TimeUnit.NANOSECONDS);
  }

  @Override
  public void held(long millis) {
    WakeupBatcher.held(millis);
  }

  /** On a virtual thread, handlers may wait for the node: they must not run in the middle of its turn. */
  @Override
  public boolean callsAtOnce() {
    return inContext() && context.threadingModel() != ThreadingModel.VIRTUAL_THREAD;
  }

  @Override
  public <T> Promise<T> promise() {
    return context.promise();
  }

  @Override
  public <T> Promise<T> promiseForCaller() {
    ContextInternal caller = ContextInternal.current();
    return caller == null ? promise() : caller.promise();
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    long timer = vertx.setTimer(Math.max(1, delayMillis), id -> task.run());
    return () -> vertx.cancelTimer(timer);
  }

  /** Uses Vert.x's internal API, since the public one does not tell when a context is closed. */
  @Override
  public Timer whenOver(Runnable task) {
    // the hook outlives the request of a caller
    ContextInternal verticle = context.unwrap();
    Closeable hook = done -> verticle.runOnContext(hop -> {
      try {
        task.run();
      } finally {
        done.succeed();
      }
    });
    if (!verticle.closeFuture().add(hook)) {
      execute(task);
    }
    return () -> verticle.removeCloseHook(hook);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Span span(String operation, Supplier<Map<String, String>> tags) {
    ContextInternal caller = ContextInternal.current();
    if (caller == null || caller.tracer() == null) {
      return Span.NONE;
    }
    VertxTracer<?, ?> tracer = caller.tracer();
    return begin(tracer, caller, operation, tags);
  }

  /** The tracer knows requests from one party to another, and returns no span if the caller has none. */
  private static <S> Span begin(VertxTracer<?, S> tracer, Context caller, String operation,
                            Supplier<Map<String, String>> tags) {
    S span = tracer.sendRequest(caller, SpanKind.RPC, TracingPolicy.PROPAGATE, list(tags.get()), operation,
      (header, value) -> { }, TAGS);
    return span == null ? Span.NONE
      : (last, failure) -> tracer.receiveResponse(caller, list(last), span, failure.orElse(null), TAGS);
  }

  private static List<Map.Entry<String, String>> list(Map<String, String> tags) {
    return List.copyOf(new TreeMap<>(tags).entrySet());
  }

  @Override
  public void log(Level level, String text, Optional<Throwable> cause) {
    String line = Printable.prefix(text, MAX_LINE_CHARS);
    Throwable why = cause.map(Printable::of).orElse(null);
    switch (level) {
      case ERROR -> LOGGER.error(line, why);
      case WARNING -> LOGGER.warn(line, why);
      case INFO -> LOGGER.info(line, why);
      case DEBUG -> LOGGER.debug(line, why);
    }
    if ((level == Level.ERROR || level == Level.WARNING) && logHasEnded()) {
      System.err.println(level + ": " + line + (why == null ? "" : ": " + why));
    }
  }

  /** The JDK's logging drops its handlers in a shutdown hook of its own, while a node still stops in another. */
  private static boolean logHasEnded() {
    if (!"jul".equals(LOGGER.implementation()) || java.util.logging.Logger.getLogger("").getHandlers().length > 0) {
      return false;
    }
    try {
      Runtime.getRuntime().removeShutdownHook(new Thread());
      return false;
    } catch (IllegalStateException exiting) {
      return true;
    }
  }
}
