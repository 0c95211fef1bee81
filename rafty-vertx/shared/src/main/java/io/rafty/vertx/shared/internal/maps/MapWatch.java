package io.rafty.vertx.shared.internal.maps;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.Optional;

/** Polls this server for changes, and passes them to a handler. */
public final class MapWatch implements Watch {

  private static final long RETRY_MILLIS = 100;

  /** The longest time that a poll stays open. The next poll replaces it, and its answer advances the revision. */
  private static final long LONGEST_POLL_MILLIS = 1_000;

  private final StateAccess access;
  private final String map;
  private final String prefix;
  private final Handler<Change> handler;
  private final long poller;
  private final Promise<Void> ended;
  private final Runnable closing = () -> end(StateAccess.closedFailure());
  private volatile long revision;
  private long polls;

  public MapWatch(StateAccess access, String map, String prefix, long revision, Handler<Change> handler) {
    this.access = access;
    this.map = map;
    this.prefix = prefix;
    this.revision = revision;
    this.handler = handler;
    this.poller = access.poller();
    this.ended = access.env().promise();
  }

  /** Called on the context of the {@code RaftSharedData}. */
  public MapWatch begin() {
    if (!ended.future().isComplete()) {
      access.watches().add(this);
      access.addCloseHook(closing);
      pollAfter(polls);
    }
    return this;
  }

  /** Begins a watch of the application, or ends it at once if there are too many. */
  MapWatch beginWithinLimit() {
    if (access.watches().size() < Limits.WATCHES) {
      return begin();
    }
    end(new SharedDataException(Reason.FULL, "this server has " + Limits.WATCHES + " watches, which is the limit:"
      + " close some, or replace many watches by one watch on a shorter prefix"));
    return this;
  }

  private void poll() {
    polls++;
    long number = polls;
    Env.Timer tooLong = access.later(LONGEST_POLL_MILLIS, () -> pollAfter(number));
    access.local(new Query.Changes(poller, revision, map, prefix)).onComplete(answer -> {
      tooLong.cancel();
      if (ended.future().isComplete()) {
        return;
      }
      if (answer.failed()) {
        access.later(RETRY_MILLIS, () -> pollAfter(number));
      } else if (answer.result().status() == Status.LOST) {
        end(new SharedDataException(Reason.WATCHER_LAGS, "some changes after revision " + revision
          + " are no longer kept, or were lost in a restore: use follow(), which then starts again from a fresh state"));
      } else {
        deliver(answer.result());
        if (answer.result().changes().isEmpty() && polls == number) {
          // it had to make room for another poll, and would do the same to the next
          access.later(RETRY_MILLIS, () -> pollAfter(number));
        } else {
          pollAfter(number);
        }
      }
    });
  }

  /** Begins the next poll, unless another has begun since that one. */
  private void pollAfter(long number) {
    if (polls == number && !ended.future().isComplete()) {
      poll();
    }
  }

  /** Two answers may contain the same change, if a new poll has replaced an open one. */
  private void deliver(SharedReply news) {
    for (Change change : news.changes()) {
      if (ended.future().isComplete()) {
        return;
      }
      if (change.revision() <= revision) {
        continue;
      }
      Optional<Throwable> thrown = ExceptionSafeCalls.pass(handler::handle, change);
      if (thrown.isPresent()) {
        end(thrown.get());
        return;
      }
      revision = change.revision();
    }
    revision = Math.max(revision, news.number());
  }

  private void end(Throwable why) {
    access.watches().remove(this);
    access.removeCloseHook(closing);
    ended.tryFail(why);
    access.local(new Query.Forget(poller));
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public Future<Void> ended() {
    return ended.future();
  }

  @Override
  public void close() {
    access.enter(() -> {
      if (ended.tryComplete()) {
        end(StateAccess.closedFailure());
      }
      return Future.succeededFuture();
    });
  }
}
