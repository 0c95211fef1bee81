package io.rafty.vertx.internal.node.reads;

import io.rafty.vertx.ChangePage;
import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.Codec;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.spi.UnreadableEventException;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Collections;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One reader's stream. It requests the next page from the {@link WaitingEventReaders} when it has delivered the
 * previous page and there is demand. Its methods may be called from any thread: they only record the demand, and all
 * work is done on the reader's context.
 */
public final class EventReadStream<E> implements ReadStream<NumberedChange<E>> {

  /** Runs tasks on the node's thread. */
  public interface NodeExecutor {

    /** Fails if the node rejects the task. */
    Future<Void> run(Consumer<WaitingEventReaders> task);
  }

  /**
   * The maximum number of pages per read. A lagging reader that never pauses gets more pages with each read, because a
   * burst of events would otherwise outrun it.
   */
  private static final int MAX_PAGES = 64;
  private static final int PAGES_GROWTH_FACTOR = 4;

  private final Env env;
  private final NodeExecutor onNode;
  private final String machine;
  private final Codec<E> codec;
  private final Optional<Context> readerContext = Optional.ofNullable(Vertx.currentContext());
  private final AtomicLong demand = new AtomicLong(Long.MAX_VALUE);
  private volatile @Nullable Handler<NumberedChange<E>> handler;
  private volatile @Nullable Handler<Throwable> exceptionHandler;
  private volatile @Nullable Handler<Void> endHandler;
  /**
   * A failure that has not been delivered yet. It is kept, because Vert.x sets the exception handler of a blocking
   * stream only after its other handlers.
   */
  private final AtomicReference<@Nullable Throwable> undeliveredFailure = new AtomicReference<>();
  private final AtomicBoolean over = new AtomicBoolean();
  private Optional<Env.Timer> closeHook = Optional.empty();
  private int pages = 1;
  private Iterator<Buffer> page = Collections.emptyIterator();
  private @Nullable Promise<ChangePage> awaited;
  private WaitingEventReaders.Position position;
  private long after;
  /** The number of the next event of the page. */
  private long nextNumber;
  /** The number of the server's latest event when the page was read. */
  private long last;
  /**
   * True while events are being delivered. It prevents a second delivery on a virtual thread, where other tasks run
   * while a handler waits.
   */
  private boolean working;

  public EventReadStream(Env env, NodeExecutor onNode, String machine, long after, Codec<E> codec) {
    if (after < 0) {
      throw new IllegalArgumentException("the number of a change must not be negative: " + after);
    }
    this.env = env;
    this.onNode = onNode;
    this.machine = machine;
    this.after = after;
    this.position = new WaitingEventReaders.Position(machine, after, pages);
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  @Override
  public EventReadStream<E> handler(@Nullable Handler<NumberedChange<E>> callback) {
    handler = callback;
    onReaderContext(this::work);
    return this;
  }

  @Override
  public EventReadStream<E> exceptionHandler(@Nullable Handler<Throwable> callback) {
    exceptionHandler = callback;
    if (undeliveredFailure.get() != null) {
      onReaderContext(this::deliverFailure);
    }
    return this;
  }

  @Override
  public EventReadStream<E> endHandler(@Nullable Handler<Void> callback) {
    endHandler = callback;
    return this;
  }

  @Override
  public EventReadStream<E> pause() {
    demand.set(0);
    return this;
  }

  @Override
  public EventReadStream<E> resume() {
    return fetch(Long.MAX_VALUE);
  }

  @Override
  public EventReadStream<E> fetch(long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("the amount to fetch must not be negative: " + amount);
    }
    demand.updateAndGet(before -> before + amount < 0 ? Long.MAX_VALUE : before + amount);
    onReaderContext(this::work);
    return this;
  }

  /**
   * Runs a task on the reader's context. If Vert.x is closed, this fails the stream on the current thread, because no
   * other thread is left to notify a blocking reader.
   */
  private void onReaderContext(Runnable task) {
    if (ExceptionSafeCalls.run(() -> readerContext.ifPresentOrElse(context -> context.runOnContext(now -> task.run()),
      () -> env.execute(task))).isPresent()) {
      if (over.compareAndSet(false, true)) {
        undeliveredFailure.set(new RejectedException(RejectedException.Reason.STOPPED, "Vert.x is closed"));
      }
      deliverFailure();
    }
  }

  private void work() {
    if (working || over.get()) {
      return;
    }
    working = true;
    Optional<Throwable> thrown = ExceptionSafeCalls.run(this::deliver);
    working = false;
    if (demand.get() != Long.MAX_VALUE || handler == null) {
      // a paused stream holds one page at most
      pages = 1;
      page = position.pages() > 1 ? Collections.emptyIterator() : page;
    }
    if (thrown.isPresent()) {
      fail(thrown.get());
    } else if (handler == null) {
      release();
    } else if (!over.get()) {
      if (closeHook.isEmpty()) {
        closeHook = readerContext.map(context -> Env.of(context.owner()).whenOver(this::end));
      }
      if (awaited == null && !page.hasNext() && demand.get() > 0) {
        ask();
      }
    }
  }

  private void release() {
    closeHook.ifPresent(Env.Timer::cancel);
    closeHook = Optional.empty();
    Promise<ChangePage> open = awaited;
    WaitingEventReaders.Position waitingAt = position;
    awaited = null;
    if (open != null) {
      onNode.run(feed -> feed.cancel(waitingAt, open));
    }
  }

  /** Ends the stream when the reader's verticle is undeployed. */
  private void end() {
    if (over.compareAndSet(false, true)) {
      page = Collections.emptyIterator();
      release();
      Optional.ofNullable(endHandler).ifPresent(callback -> callback.handle(null));
    }
  }

  private void deliver() {
    for (Handler<NumberedChange<E>> callback = handler; callback != null && page.hasNext(); callback = handler) {
      if (demand.getAndUpdate(left -> left == 0 || left == Long.MAX_VALUE ? left : left - 1) == 0) {
        return;
      }
      E event = decode(page.next());
      after = nextNumber++;
      callback.handle(new NumberedChange<>(after, event));
    }
  }

  private E decode(Buffer event) {
    try {
      // decode a copy, because other readers share the same page
      return codec.decode(event.copy());
    } catch (UnreadableEventException e) {
      throw new ChangesLostException(nextNumber - 1, last, e);
    }
  }

  private void ask() {
    Promise<ChangePage> asked = Promise.promise();
    WaitingEventReaders.Position next = new WaitingEventReaders.Position(machine, after, pages);
    position = next;
    page = Collections.emptyIterator();
    awaited = asked;
    onNode.run(feed -> feed.await(next, asked)).onFailure(asked::tryFail);
    asked.future().onComplete(end -> onReaderContext(() -> {
      if (asked.equals(awaited)) {
        awaited = null;
        if (end.succeeded()) {
          page = end.result().events().iterator();
          last = end.result().last();
          nextNumber = end.result().first();
          boolean behind = nextNumber + end.result().events().size() <= last;
          pages = behind && demand.get() == Long.MAX_VALUE ? Math.min(MAX_PAGES, PAGES_GROWTH_FACTOR * pages) : pages;
          work();
        } else {
          fail(end.cause());
        }
      }
    }));
  }

  private void fail(Throwable cause) {
    page = Collections.emptyIterator();
    release();
    if (over.compareAndSet(false, true)) {
      undeliveredFailure.set(cause);
      if (exceptionHandler == null) {
        env.log(Env.Level.WARNING, "a stream of changes without an exception handler has failed", Optional.of(cause));
      }
      deliverFailure();
    }
  }

  private void deliverFailure() {
    Handler<Throwable> callback = exceptionHandler;
    Throwable cause = callback == null ? null : undeliveredFailure.getAndSet(null);
    if (callback != null && cause != null) {
      callback.handle(cause);
    }
  }
}
