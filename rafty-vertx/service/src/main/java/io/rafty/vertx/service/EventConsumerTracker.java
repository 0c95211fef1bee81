package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.spi.UnreadableEventException;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.ValueHooks;
import io.rafty.vertx.service.internal.loop.ConsumerRun;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Tracks a service's consumers on one server: which event each consumer gets next, and whether the backlog is full. */
final class EventConsumerTracker<E> {

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,40}");
  private static final int BACKLOG_PER_KEPT_BYTE = 8;
  /** A run takes no further event beyond this size, because a call that never ends keeps the events of its run. */
  private static final int MAX_RUN_CHARS = 1 << 20;

  private final Service<?, E> service;
  private final long maxBacklogBytes;
  /** The last event that each consumer has handled on this server. It remains valid across leader changes. */
  private final Map<String, Long> handled = new HashMap<>();
  private final Map<String, ConsumerThreads.Caller> callers = new HashMap<>();
  private final Map<String, ConsumerRun> latestRuns = new HashMap<>();
  private final Map<String, Future<?>> latestCalls = new HashMap<>();
  /**
   * The classes of the commands whose overload rejection has made a consumer fail. The set is concurrent, because a
   * consumer's call may end on any thread.
   */
  private final Set<Class<?>> neededCommands = ConcurrentHashMap.newKeySet();

  EventConsumerTracker(Service<?, E> service) {
    this.service = service;
    this.maxBacklogBytes = Math.min(service.keptBytes(), Long.MAX_VALUE / BACKLOG_PER_KEPT_BYTE)
      * BACKLOG_PER_KEPT_BYTE;
  }

  static String requireName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("a consumer cannot be named '" + MessageText.shown(name)
        + "': use"
        + " 1 to 40 letters, digits, hyphens and underscores");
    }
    return name;
  }

  /** True if events must be retained for at least one consumer. */
  boolean exist(ServiceMetadata metadata) {
    return !service.consumers().isEmpty() || !metadata.positions().consumers().isEmpty();
  }

  /**
   * Returns the effects that register this code's new consumers. They must precede an event, so that no consumer misses
   * the event.
   */
  List<ServiceMetadataChange> registrations(ServiceMetadata metadata) {
    return service.consumers().keySet().stream().filter(name -> !metadata.positions().consumers().containsKey(name))
      .<ServiceMetadataChange>map(ServiceMetadataChange.AddConsumer::new).toList();
  }

  /** The size of the backlog at which commands that emit events are rejected. */
  long maxBacklogBytes() {
    return maxBacklogBytes;
  }

  /** True if a running consumer may need this command to finish its event, and so to shrink the backlog. */
  boolean needs(Command<?> command) {
    return neededCommands.contains(command.getClass()) && !latestCalls.values().stream().allMatch(Future::isComplete);
  }

  Set<String> neededCommands() {
    return neededCommands.isEmpty() ? Set.of()
      : neededCommands.stream().map(Class::getName).collect(Collectors.toSet());
  }

  List<PendingEvent> pendingEvents(ServiceMetadata metadata) {
    return metadata.positions().consumers().entrySet().stream()
      .filter(stored -> stored.getValue() < metadata.lastChange())
      .map(stored -> new PendingEvent(stored.getKey(), stored.getValue() + 1, metadata.lastChange() - stored.getValue(),
        metadata.event(stored.getValue() + 1))).toList();
  }

  /**
   * Returns the effect that skips an event, or empty if the consumer is already past that event. Throws if the consumer
   * has not reached the event.
   */
  Optional<ServiceMetadataChange> skip(String name, long event, ServiceMetadata metadata) {
    Long stored = metadata.positions().consumers().get(name);
    if (stored == null) {
      throw new CommandFailedException(404, "", "there is no consumer '" + name + "'; the consumers are "
        + metadata.positions().consumers().keySet());
    }
    long next = Math.max(stored, lastHandled(name)) + 1;
    if (event > next || event > metadata.lastChange()) {
      throw new CommandFailedException(409, "", "the consumer '" + name + "' " + (next > metadata.lastChange()
        ? "has handled all events" : "is at event " + next) + ", so event " + event + " cannot be skipped");
    }
    return event < next ? Optional.empty() : Optional.of(new ServiceMetadataChange.Consumed(name, event));
  }

  /** The effects that replicate the progress of the consumers on this server. */
  List<ServiceMetadataChange> progress(ServiceMetadata metadata) {
    return metadata.positions().consumers().entrySet().stream()
      .filter(stored -> lastHandled(stored.getKey()) > stored.getValue())
      .<ServiceMetadataChange>map(stored ->
        new ServiceMetadataChange.Consumed(stored.getKey(), lastHandled(stored.getKey()))).toList();
  }

  /**
   * Returns the effect that removes a consumer. Throws if the leader's code still defines the consumer, which would
   * then miss events.
   */
  ServiceMetadataChange remove(String name) {
    if (service.consumers().containsKey(name)) {
      throw new CommandFailedException(409, "", "the leader still has the consumer '" + name + "': first deploy a"
        + " version without it");
    }
    return new ServiceMetadataChange.RemoveConsumer(name);
  }

  List<PendingBackgroundWork.ConsumerState> states(ServiceMetadata metadata) {
    List<PendingBackgroundWork.ConsumerState> states = new ArrayList<>();
    metadata.positions().consumers().forEach((name, stored) -> {
      boolean defined = service.consumers().containsKey(name);
      long next = Math.max(stored, lastHandled(name)) + 1;
      boolean ready = defined && next <= metadata.lastChange();
      long bytes = stored == metadata.consumedByAll() ? metadata.backlogBytes() : 0;
      states.add(new PendingBackgroundWork.ConsumerState(name, defined, stored, metadata.lastChange() - stored,
        ready ? next : 0,
        bytes >= maxBacklogBytes ? PendingBackgroundWork.Backlog.FULL
          : bytes >= maxBacklogBytes / 2 ? PendingBackgroundWork.Backlog.HALF_FULL
          : PendingBackgroundWork.Backlog.SMALL,
        TimeLimitedHandler.millisOf(service.consumers().get(name)),
        Optional.ofNullable(callers.get(name)).flatMap(ConsumerThreads.Caller::shortage)));
    });
    return states;
  }

  /**
   * Calls the consumer on one of the {@link ConsumerThreads}. On an event loop, a blocking consumer would stall each
   * leader in turn. A simulation has no context, and calls the consumer directly.
   */
  Future<?> call(String name, ConsumerRun run, ServiceMetadata metadata) {
    Context context = Vertx.currentContext();
    Function<Callable<Future<?>>, Future<Future<?>>> thread = EventConsumerTracker::invokeHere;
    if (context == null) {
      run.neverHoldThread();
    } else {
      Env env = Env.of(context.owner());
      ConsumerThreads.Caller caller =
        callers.computeIfAbsent(name, first -> ConsumerThreads.OF_PROCESS.newCaller(service.name(), name));
      thread = calls -> caller.call(env, calls);
    }
    Delivery delivery = new Delivery(Objects.requireNonNull(service.consumers().get(name)), run, metadata, thread);
    latestRuns.put(name, run);
    latestCalls.put(name, delivery.outcome.future());
    delivery.resume();
    return delivery.outcome.future()
      .andThen(end -> OverloadRejectionCause.in(end.cause()).ifPresent(neededCommands::add));
  }

  void interrupt(String name) {
    Optional.ofNullable(callers.get(name)).ifPresent(ConsumerThreads.Caller::giveUp);
  }

  private static Future<Future<?>> invokeHere(Callable<Future<?>> invoke) {
    try {
      return Future.succeededFuture(invoke.call());
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }

  E decode(String event) {
    return decode(service, Buffer.buffer(event));
  }

  /**
   * Decodes an event for a consumer or a reader. An unknown field is an error and is not dropped, because it may have
   * been renamed, and its value would then pass as empty.
   */
  @SuppressWarnings("unchecked") // the serializer was created for the event type E
  static <E> E decode(Service<?, E> service, Buffer event) {
    try {
      return (E) Objects.requireNonNull(Json.decode(service.eventOutput().serializer(), event,
        TypeSerializer.Rules.LENIENT.with(ValueHooks.LOSSLESS)));
    } catch (RuntimeException e) {
      throw new UnreadableEventException(PendingWorkCheck.whyUnreadable(e), e);
    }
  }

  void handled(String name, long number) {
    handled.put(name, number);
  }

  /** Includes the progress of a run that has not ended, whose current call may hang. */
  private long lastHandled(String name) {
    ConsumerRun run = latestRuns.get(name);
    return Math.max(handled.getOrDefault(name, 0L), run == null ? 0 : run.event() - 1);
  }

  /** Makes the calls of a run. It has a copy of their events, because only the node's thread may read the state. */
  private final class Delivery {

    private final Service.EventHandler<E> handler;
    private final ConsumerRun run;
    private final long first;
    private final List<String> events = new ArrayList<>();
    private final Function<Callable<Future<?>>, Future<Future<?>>> thread;
    private final Promise<Void> outcome = Promise.promise();

    private Delivery(Service.EventHandler<E> handler, ConsumerRun run, ServiceMetadata metadata,
                     Function<Callable<Future<?>>, Future<Future<?>>> thread) {
      this.handler = handler;
      this.run = run;
      this.first = run.event();
      this.thread = thread;
      long last = Math.min(run.lastEvent(), metadata.lastOfSameOrigin(first));
      for (long number = first, chars = 0; number <= last && chars < MAX_RUN_CHARS; number++) {
        events.add(metadata.event(number));
        chars += events.getLast().length();
      }
    }

    /** If the thread has returned a pending Future, the run resumes from the node's context once that succeeds. */
    private void resume() {
      thread.apply(this::callWhileComplete).compose(Future::mapEmpty).onComplete(done -> {
        if (advance()) {
          resume();
        } else {
          outcome.complete();
        }
      }, outcome::fail);
    }

    /** Returns the Future of the last call. An interrupt that one call has left behind must not hit the next call. */
    private Future<?> callWhileComplete() {
      Future<?> call;
      do {
        E event = decode(events.get(Math.toIntExact(run.event() - first)));
        call = Objects.requireNonNull(handler.handle(event, run.idempotencyKey()),
          "it has returned null, not a Future");
        run.awaitBriefly(call);
      } while (call.succeeded() && !Thread.currentThread().isInterrupted() && advance());
      return call;
    }

    private boolean advance() {
      return run.event() + 1 < first + events.size() && run.advance();
    }
  }
}
