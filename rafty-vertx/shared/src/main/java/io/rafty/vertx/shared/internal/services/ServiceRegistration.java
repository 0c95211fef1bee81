package io.rafty.vertx.shared.internal.services;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.Registration;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.access.Caller;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.rafty.vertx.shared.internal.maps.MapWatch;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A map entry with its own lease. After the lease has ended, a delayed command cannot write the entry again. Another
 * instance with the same id may replace the entry; when that instance is gone, this one is added again.
 */
final class ServiceRegistration implements Registration {

  private static final long RETRY_MILLIS = 300;

  private final StateAccess access;
  private final LeaseKeeper lease;
  private final String map;
  private final String key;
  private final Buffer value;
  private final Promise<Registration> first;
  private final Runnable closing = this::end;
  private volatile Optional<LeaseKeeper.HeldLease> listed = Optional.empty();
  private Optional<MapWatch> watch = Optional.empty();
  private Env.Timer undeployed = () -> { };
  private boolean over;

  ServiceRegistration(StateAccess access, LeaseKeeper lease, String map, String key, Buffer value) {
    this.access = access;
    this.lease = lease;
    this.map = map;
    this.key = key;
    this.value = value;
    this.first = access.env().promise();
  }

  /** Called on the context of the {@code RaftSharedData}. */
  Future<Registration> begin(Caller caller) {
    undeployed = caller.whenUndeployed(this::close);
    access.addCloseHook(closing);
    attempt();
    return first.future();
  }

  private void attempt() {
    if (!over) {
      lease.replace().onSuccess(this::put).onFailure(this::retry);
    }
  }

  private void put(LeaseKeeper.HeldLease held) {
    if (over) {
      return;
    }
    boolean[] lost = {false};
    Runnable onLost = () -> {
      lost[0] = true;
      unlist();
      access.later(1, this::attempt);
    };
    held.addUser(onLost);
    write(held).onComplete(answer -> {
      if (lost[0] || over) {
        return;
      }
      if (answer.failed()) {
        held.removeUser(onLost);
        retry(answer.cause());
      } else if (answer.result().status() == Status.GONE) {
        held.lost();
      } else {
        watch(held, answer.result(), () -> {
          held.removeUser(onLost);
          onLost.run();
        });
        first.tryComplete(this);
      }
    });
  }

  /**
   * Writes the entry. The first time, it replaces that of an earlier instance, which may have crashed. Later, an entry
   * that is there stays: it is that of a successor, or still this one. Returns the entry that is there now.
   */
  private Future<SharedReply> write(LeaseKeeper.HeldLease held) {
    Condition condition = first.future().isComplete() ? Condition.ABSENT : Condition.ANY;
    return access.command(new Command.Put(map, key, condition, 0, held.id(), value)).compose(answer ->
      switch (answer.status()) {
        case OK -> Future.succeededFuture(entry(answer.number(), Optional.of(value)));
        case CONDITION_FAILED -> read();
        default -> Future.succeededFuture(answer);
      });
  }

  private Future<SharedReply> read() {
    List<Change> found = new ArrayList<>();
    return access.list(new Query.Entries(map, key), found::add).map(revision -> entry(revision,
      found.stream().filter(each -> each.key().equals(key)).findFirst().flatMap(Change::value)));
  }

  private static SharedReply entry(long revision, Optional<Buffer> value) {
    return new SharedReply(Status.OK, revision, value, List.of());
  }

  private void watch(LeaseKeeper.HeldLease held, SharedReply written, Runnable whenGone) {
    seen(held, written.value(), whenGone);
    if (written.value().isEmpty()) {
      return;
    }
    MapWatch entry = new MapWatch(access, map, key, written.number(), change -> {
      if (change.key().equals(key)) {
        seen(held, change.value(), whenGone);
      }
    });
    watch = Optional.of(entry);
    entry.begin().ended().onFailure(missedChanges -> whenGone.run());
  }

  private void seen(LeaseKeeper.HeldLease held, Optional<Buffer> present, Runnable whenGone) {
    listed = present.filter(value::equals).map(own -> held);
    if (present.isEmpty()) {
      whenGone.run();
    }
  }

  private void unlist() {
    listed = Optional.empty();
    watch.ifPresent(Watch::close);
  }

  private void retry(Throwable failure) {
    if (failure instanceof SharedDataException full && full.reason() == Reason.FULL && first.tryFail(full)) {
      end();
    } else {
      access.later(RETRY_MILLIS, this::attempt);
    }
  }

  private Future<Void> end() {
    over = true;
    unlist();
    undeployed.cancel();
    access.removeCloseHook(closing);
    first.tryFail(StateAccess.closedFailure());
    return lease.end();
  }

  @Override
  public boolean isRegistered() {
    return listed.filter(LeaseKeeper.HeldLease::valid).isPresent();
  }

  @Override
  public Future<Void> close() {
    return access.enter(this::end);
  }
}
