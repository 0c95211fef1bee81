package io.rafty.vertx.service;

import io.rafty.vertx.Codec;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.HttpWork;
import io.rafty.vertx.internal.spi.UnreadableEventException;
import io.rafty.vertx.internal.transport.exchange.RecentEvents;
import io.rafty.vertx.internal.transport.exchange.SharedMessage;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Reads and encodes the events of a service once for all browsers of a node. The feed exists as long as it has
 * browsers. Browsers that wait for the same event share one read of a page, and take the rest of that page from
 * {@link RecentEvents}. May be called from any thread.
 */
final class BrowserEventFeed {

  /**
   * How long a page read may delay the next queued read. A slower read is probably waiting for a new event, and needs
   * no memory meanwhile.
   */
  private static final long READ_PATIENCE_MILLIS = 10;
  private static final Map<Key, BrowserEventFeed> OPEN = new ConcurrentHashMap<>();

  private record Key(RaftNode node, String machine, Service<?, ?> service, String history) {
  }

  private final Key key;
  private final ReplicatedMachine machine;
  private final RecentEvents recent = new RecentEvents();
  private final AtomicInteger browsers = new AtomicInteger();
  /**
   * The page reads in progress, keyed by the event number after which they begin. Their waiters are changed only within
   * {@code compute}.
   */
  private final Map<Long, PageRead> reads = new ConcurrentHashMap<>();
  /** For each gap in the event numbers that a read has passed, the number after the gap by the number before it. */
  private final Map<Long, Long> gaps = new ConcurrentHashMap<>();
  /** The highest event number that was read so far. */
  private final AtomicLong newest = new AtomicLong(-1);
  private final AtomicReference<Future<Void>> lastQueuedRead = new AtomicReference<>(Future.succeededFuture());

  private BrowserEventFeed(Key key, ReplicatedMachine machine) {
    this.key = key;
    this.machine = machine;
  }

  /** Adds a browser to the feed of a state machine. The browser must call {@link #leave} later. */
  static BrowserEventFeed join(ReplicatedMachine machine, Service<?, ?> service, String history) {
    return OPEN.compute(new Key(machine.node(), machine.name(), service, history), (key, open) -> {
      BrowserEventFeed feed = open == null ? new BrowserEventFeed(key, machine) : open;
      feed.browsers.incrementAndGet();
      return feed;
    });
  }

  void leave() {
    if (OPEN.computeIfPresent(key, (same, feed) -> browsers.decrementAndGet() == 0 ? null : feed) == null) {
      recent.close();
    }
  }

  static String id(long number, String history) {
    return number + "-" + history;
  }

  /** Returns the event after the given number, if that event has already been encoded. */
  Optional<SharedMessage> next(long after) {
    return recent.get(numberAfter(after));
  }

  /** The number of the event after the given number. Valid once that event has been read. */
  long numberAfter(long after) {
    return gaps.isEmpty() ? after + 1 : gaps.getOrDefault(after, after + 1);
  }

  /** Calls the waiter once, on any thread, as soon as the event after the given number is available. */
  void await(Context context, long after, Handler<AsyncResult<SharedMessage>> waiter) {
    PageRead created = new PageRead(Env.withoutRequest(context), after);
    PageRead joined = reads.compute(after, (same, open) -> {
      PageRead read = open == null ? created : open;
      read.waiters.add(waiter);
      return read;
    });
    if (joined.equals(created)) {
      schedule(created);
    }
  }

  /** Removes a waiter, and cancels its page read if that read has no other waiters. */
  void cancel(long after, Handler<AsyncResult<SharedMessage>> waiter) {
    AtomicReference<Optional<PageRead>> unwanted = new AtomicReference<>(Optional.empty());
    reads.computeIfPresent(after, (same, read) -> {
      read.waiters.remove(waiter);
      if (!read.waiters.isEmpty()) {
        return read;
      }
      unwanted.set(Optional.of(read));
      return null;
    });
    Objects.requireNonNull(unwanted.get()).ifPresent(read -> read.done.tryComplete());
  }

  /**
   * Starts a page read. Reads of older events run one after another, because thousands of browsers at different
   * positions would otherwise each hold a page in memory at the same time.
   */
  private void schedule(PageRead read) {
    if (read.after == newest.get()) {
      read.start();
      return;
    }
    Promise<Void> turn = Promise.promise();
    Runnable start = () -> {
      read.start();
      read.done.future().onComplete(done -> turn.tryComplete());
      read.context.owner().timer(READ_PATIENCE_MILLIS).onComplete(late -> turn.tryComplete());
    };
    Objects.requireNonNull(lastQueuedRead.getAndSet(turn.future())).onComplete(before ->
      ExceptionSafeCalls.run(() -> read.context.runOnContext(
        hop -> HttpWork.EVENT_STREAMS.run(BulkWork.BYTES_PER_PASS, start))).ifPresent(closed -> {
          read.fail(closed);
          turn.tryComplete();
        }));
  }

  /**
   * Returns the JSON of an event for browsers. Throws if an accessor does, or if this code cannot read the whole event,
   * because a browser would then miss some fields too.
   */
  private Buffer shown(Buffer stored) {
    key.service.events().decode(stored);
    try {
      return key.service.eventOutput().forFeed(stored);
    } catch (Throwable thrown) {
      throw new UnreadableEventException("an accessor throws " + thrown.getClass().getName(), thrown);
    }
  }

  private SharedMessage encode(NumberedChange<Buffer> change) {
    newest.accumulateAndGet(change.number(), Math::max);
    return recent.get(change.number()).orElseGet(() -> {
      SharedMessage event = SharedMessage.event(id(change.number(), key.history), "", change.event());
      recent.put(change.number(), event);
      return event;
    });
  }

  /**
   * Reads the page of events that follows an event number. Runs in the verticle of the first browser that needs the
   * page, but outside its request, because other browsers get the same events.
   */
  private final class PageRead {

    private final Context context;
    private final long after;
    private final Set<Handler<AsyncResult<SharedMessage>>> waiters = ConcurrentHashMap.newKeySet();
    /** Completes when the read has ended, or is cancelled. */
    private final Promise<Void> done = Promise.promise();
    private Optional<SharedMessage> first = Optional.empty();
    private long previous;

    PageRead(Context context, long after) {
      this.context = context;
      this.after = after;
      this.previous = after;
    }

    void start() {
      if (!done.future().isComplete()) {
        next(after).ifPresentOrElse(event -> end(Future.succeededFuture(event)),
          () -> ExceptionSafeCalls.run(this::read).ifPresent(this::fail));
      }
    }

    private void read() {
      ReadStream<NumberedChange<Buffer>> changes = Env.outsideRequest(() -> machine.changes(after,
        Codec.of(Function.identity(), BrowserEventFeed.this::shown)));
      // with a finite demand, the stream reads one page at a time
      changes.pause().exceptionHandler(this::fail).endHandler(undeployed ->
        fail(new RejectedException(RejectedException.Reason.STOPPED, "the verticle that has read the changes is"
          + " undeployed"))).handler(this::found).fetch(Integer.MAX_VALUE);
      done.future().onComplete(over -> changes.handler(null));
    }

    private void found(NumberedChange<Buffer> change) {
      if (change.number() != previous + 1) {
        gaps.put(previous, change.number());
      }
      previous = change.number();
      SharedMessage event = encode(change);
      if (first.isEmpty()) {
        first = Optional.of(event);
        // notify the waiters in a later task, because the stream delivers the rest of the page in the current task
        context.runOnContext(delivered -> end(Future.succeededFuture(event)));
      }
    }

    /**
     * If the read found an event before it failed, the waiters get that event. They get the failure from a later read,
     * when they ask for the events that are missing.
     */
    void fail(Throwable failure) {
      end(first.map(Future::succeededFuture).orElseGet(() -> Future.failedFuture(failure)));
    }

    private void end(Future<SharedMessage> outcome) {
      if (reads.remove(after, this)) {
        waiters.forEach(waiter -> ExceptionSafeCalls.pass(waiter::handle, outcome));
      }
      done.tryComplete();
    }
  }
}
