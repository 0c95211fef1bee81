package io.rafty.vertx.node.changes;

import io.rafty.vertx.ChangePage;
import io.rafty.vertx.Codec;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.node.Env;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One reader's stream. It asks the {@link Feed} for a page when it has passed on the last one, and more is wanted. Its
 * methods may be called from any thread: they only note what is wanted, and all work is done on the reader's context.
 */
public final class ChangeStream<E> implements ReadStream<NumberedChange<E>> {

  /** The way to the node's thread. */
  public interface Door {

    /** Fails if the node rejects the task. */
    Future<Void> run(Consumer<Feed> task);
  }

  private final Env env;
  private final Door onNode;
  private final String machine;
  private final Codec<E> codec;
  private final Optional<Context> home = Optional.ofNullable(Vertx.currentContext());
  private final AtomicLong demand = new AtomicLong(Long.MAX_VALUE);
  private volatile @Nullable Handler<NumberedChange<E>> handler;
  private volatile @Nullable Handler<Throwable> exceptionHandler;
  private Iterator<Buffer> page = Collections.emptyIterator();
  private @Nullable Promise<ChangePage> awaited;
  private long after;
  /** On a virtual thread, other tasks run while a handler waits. */
  private boolean working;
  private boolean failed;

  public ChangeStream(Env env, Door onNode, String machine, long after, Codec<E> codec) {
    if (after < 0) {
      throw new IllegalArgumentException("the number of a change must not be negative: " + after);
    }
    this.env = env;
    this.onNode = onNode;
    this.machine = machine;
    this.after = after;
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  @Override
  public ChangeStream<E> handler(@Nullable Handler<NumberedChange<E>> taker) {
    handler = taker;
    atHome(this::work);
    return this;
  }

  @Override
  public ChangeStream<E> exceptionHandler(@Nullable Handler<Throwable> taker) {
    exceptionHandler = taker;
    return this;
  }

  @Override
  public ChangeStream<E> endHandler(@Nullable Handler<Void> never) {
    return this;
  }

  @Override
  public ChangeStream<E> pause() {
    demand.set(0);
    return this;
  }

  @Override
  public ChangeStream<E> resume() {
    return fetch(Long.MAX_VALUE);
  }

  @Override
  public ChangeStream<E> fetch(long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("the amount to fetch must not be negative: " + amount);
    }
    demand.updateAndGet(before -> before + amount < 0 ? Long.MAX_VALUE : before + amount);
    atHome(this::work);
    return this;
  }

  /** Once Vert.x is closed, there is nobody to tell. */
  private void atHome(Runnable task) {
    Guard.run(() -> home.ifPresentOrElse(context -> context.runOnContext(now -> task.run()), () -> env.execute(task)));
  }

  private void work() {
    if (working || failed) {
      return;
    }
    working = true;
    Optional<Throwable> thrown = Guard.run(this::deliver);
    working = false;
    Promise<ChangePage> open = awaited;
    if (thrown.isPresent()) {
      fail(thrown.get());
    } else if (handler == null && open != null) {
      long place = after;
      awaited = null;
      onNode.run(feed -> feed.cancel(machine, place, open));
    } else if (handler != null && open == null && !page.hasNext() && demand.get() > 0) {
      ask();
    }
  }

  private void deliver() {
    for (Handler<NumberedChange<E>> taker = handler; taker != null && page.hasNext(); taker = handler) {
      if (demand.getAndUpdate(left -> left == 0 || left == Long.MAX_VALUE ? left : left - 1) == 0) {
        return;
      }
      // a copy, since other readers have the same page
      taker.handle(new NumberedChange<>(++after, codec.decode(page.next().copy())));
    }
  }

  private void ask() {
    Promise<ChangePage> asked = Promise.promise();
    long place = after;
    page = Collections.emptyIterator();
    awaited = asked;
    onNode.run(feed -> feed.await(machine, place, asked)).onFailure(asked::tryFail);
    asked.future().onComplete(end -> atHome(() -> {
      if (asked.equals(awaited)) {
        awaited = null;
        if (end.succeeded()) {
          page = end.result().events().iterator();
          work();
        } else {
          fail(end.cause());
        }
      }
    }));
  }

  private void fail(Throwable cause) {
    failed = true;
    page = Collections.emptyIterator();
    Handler<Throwable> taker = exceptionHandler;
    if (taker == null) {
      env.log(Env.Level.WARNING, "a stream of changes without an exception handler has failed", Optional.of(cause));
    } else {
      taker.handle(cause);
    }
  }
}
