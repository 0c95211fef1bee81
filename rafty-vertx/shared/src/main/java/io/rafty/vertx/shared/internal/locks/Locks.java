package io.rafty.vertx.shared.internal.locks;

import io.rafty.vertx.shared.Candidacy;
import io.rafty.vertx.shared.Election;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.LockStatus;
import io.rafty.vertx.shared.RaftSemaphore;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.internal.access.Caller;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Locks, semaphores and elections. All are semaphores in the shared state; locks and elections have one permit.
 *
 * <p>A server has one lease for all its locks. A waiting request learns from its server's copy of the state that it has
 * been granted. While requests are waiting, the server therefore checks once per second, with a linearizable read, that
 * this copy is current. If these checks keep failing, the requests ask the leader directly. A request whose timeout
 * expires checks with the leader one last time.
 */
public final class Locks {

  private static final long CHECK_MILLIS = 1_000;

  /**
   * The copy is behind if the last read that has succeeded began so long ago. Under load, each read may take more than
   * a second.
   */
  private static final long BEHIND_MILLIS = 5_000;

  /** How many requests ask the leader at each check: each question is a command, and may meet a slow cluster. */
  private static final int ASKED_AT_ONCE = 100;

  private final StateAccess access;
  private final SharedDataOptions options;
  private final LeaseKeeper lease;
  private final Set<LockRequest> open = new LinkedHashSet<>();
  private long upToDate;

  public Locks(StateAccess access, SharedDataOptions options, int renewals) {
    this.access = access;
    this.options = options;
    this.lease = new LeaseKeeper(access, options.getLeaseMillis(), options.getMaxClockDrift(), renewals);
    this.upToDate = access.env().now();
  }

  /**
   * Requests learn from this server's copy of the state that they are granted. While any of them wait, this checks each
   * second that the copy is up to date; if it is not, the requests ask the leader in turn. The check is one
   * linearizable read for all requests, and writes nothing to the log.
   */
  public void watchCopy() {
    if (open.isEmpty()) {
      upToDate = access.env().now();
    } else {
      long asked = access.env().now();
      access.read(new Query.Revision()).onSuccess(read -> upToDate = Math.max(upToDate, asked));
    }
    access.later(CHECK_MILLIS, () -> {
      if (access.env().now() - upToDate > BEHIND_MILLIS) {
        askLeader();
      }
      watchCopy();
    });
  }

  private void askLeader() {
    List<LockRequest> next = open.stream().limit(ASKED_AT_ONCE).toList();
    next.forEach(open::remove);
    open.addAll(next);
    next.forEach(LockRequest::askLeader);
  }

  public Future<FencedLock> lock(String name, long timeoutMillis) {
    return within(() -> StateAccess.name("lock/", name), 1, timeoutMillis);
  }

  public RaftSemaphore semaphore(String name, int permits) {
    String fullName = StateAccess.name("semaphore/", name);
    Command.permits(permits);
    return new RaftSemaphore() {
      @Override
      public Future<FencedLock> acquire() {
        return acquire(options.getLockTimeout());
      }

      @Override
      public Future<FencedLock> acquire(long timeoutMillis) {
        return within(() -> fullName, permits, timeoutMillis);
      }
    };
  }

  private Future<FencedLock> within(Supplier<String> name, int permits, long timeoutMillis) {
    Caller caller = Caller.current(access.env());
    return access.enter(() -> {
      LockRequest request = new LockRequest(access, lease, name.get(), permits, holder(), caller);
      return begin(request, () -> request.within(timeoutMillis)).map(lock -> lock);
    });
  }

  private Buffer holder() {
    return Buffer.buffer(holderName());
  }

  /** The name under which this server holds its locks. */
  public String holderName() {
    return options.getHolderName().isEmpty() ? access.node().state().id() : options.getHolderName();
  }

  /** Requests a lock without a time limit, under a lease that the caller controls. No verticle owns the lock. */
  public Candidacy lockUnder(LeaseKeeper ownLease, String fullName) {
    return new Candidate(new LockRequest(access, ownLease, fullName, 1, holder(), new Caller(access.env(), false)));
  }

  public Future<LockStatus> lockStatus(String name) {
    return status("lock/", name);
  }

  public Future<LockStatus> semaphoreStatus(String name) {
    return status("semaphore/", name);
  }

  private Future<LockStatus> status(String kind, String name) {
    return access.enter(() -> access.read(new Query.Claims(StateAccess.name(kind, name))).map(reply -> new LockStatus(
      reply.changes().stream().map(Locks::leader).map(each -> new LockStatus.Holder(each.id(), each.token())).toList(),
      (int) reply.number())));
  }

  private Future<HeldLock> begin(LockRequest request, Supplier<Future<HeldLock>> begun) {
    if (open.size() >= Limits.REQUESTS) {
      return Future.failedFuture(new SharedDataException(SharedDataException.Reason.FULL, "this server has "
        + Limits.REQUESTS + " open requests for locks and permits, which is the limit: retry when some are granted"));
    }
    Future<HeldLock> granted = begun.get();
    open.add(request);
    return granted.onComplete(over -> open.remove(request));
  }

  public Election election(String name) {
    String fullName = StateAccess.name("election/", name);
    return new Election() {
      @Override
      public Candidacy campaign(String id) {
        return new Candidate(new LockRequest(access, lease, fullName, 1, access.value(Buffer.buffer(id)),
          Caller.current(access.env())));
      }

      @Override
      public Future<Optional<Leader>> leader() {
        return access.enter(() -> access.read(new Query.Holders(fullName))
          .map(reply -> reply.changes().stream().findFirst().map(Locks::leader)));
      }
    };
  }

  private static Election.Leader leader(Change holder) {
    return new Election.Leader(holder.value().map(Buffer::toString).orElse(""), holder.revision());
  }

  private final class Candidate implements Candidacy {

    private final LockRequest request;
    private final Future<FencedLock> leadership;

    private Candidate(LockRequest request) {
      this.request = request;
      this.leadership = access.enter(() -> begin(request, request::start)).map(lock -> lock);
    }

    @Override
    public Future<FencedLock> leadership() {
      return leadership;
    }

    @Override
    public Future<Void> withdraw() {
      return access.enter(request::withdraw).otherwiseEmpty();
    }
  }

  /** Cancels all requests, and notifies all holders. The cluster keeps their locks until the lease expires. */
  public void abandon() {
    List.copyOf(open).forEach(request -> request.fail(StateAccess.closedFailure()));
    lease.abandon();
  }

  /** Cancels all requests, and releases all locks. */
  public Future<Void> close() {
    abandon();
    return lease.end();
  }
}
