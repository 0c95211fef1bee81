package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.internal.group.ClusterManagerExceptions;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps this node's listing in the directory equal to what the node has. Changes go out in order, one batch at a time.
 * Without a majority nothing is queued: the node enrolls again later, and sends the difference.
 */
public final class Enrollment {

  private record Queued(Change change, Promise<Void> done) {
  }

  private final Self self;
  private final Env env;
  private final Runnable changed;
  private final NavigableSet<Registration> registrations = new TreeSet<>();
  private final Map<Registration, Promise<Void>> unconfirmed = new LinkedHashMap<>();
  private final Promise<Void> described = Promise.promise();
  /** The batch in flight is at its head. */
  private final Deque<Queued> queue = new ArrayDeque<>();
  private Optional<NodeInfo> info = Optional.empty();
  private Optional<Replica<Directory>> target = Optional.empty();
  private long epoch;
  private long batches;
  private boolean listed;
  private boolean sending;

  /** {@code changed} is called when the node has become listed. */
  public Enrollment(Self self, Runnable changed) {
    this.self = self;
    this.env = self.host().env();
    this.changed = changed;
  }

  public NavigableSet<Registration> registrations() {
    return registrations;
  }

  /** The replica whose directory lists this node, if there is one. */
  public Optional<Replica<Directory>> listedAt() {
    return target.filter(replica -> listed);
  }

  /** Unlike {@link #listedAt}, this looks at the directory again. */
  public boolean isListedAt(Replica<Directory> replica) {
    return listedAt().filter(replica::equals).flatMap(this::listing).isPresent();
  }

  /** Enrolls through this replica, unless that is done or in progress. */
  public void maintain(Replica<Directory> replica) {
    if (target.equals(Optional.of(replica)) && (!listed || listing(replica).isPresent())) {
      return;
    }
    suspend();
    target = Optional.of(replica);
    long begun = epoch;
    new Command.Enroll(self.id(), epoch, replica.id(), self.address()).sendThrough(replica)
      .compose(enrolled -> replica.confirm()).onComplete(end -> env.execute(() -> {
        if (epoch == begun) {
          listing(replica).ifPresentOrElse(this::reconcile, this::suspend);
        }
      }));
  }

  private Optional<Directory.Listing> listing(Replica<Directory> replica) {
    return replica.machine().node(self.id()).filter(node -> node.enrolled().epoch() == epoch);
  }

  private void reconcile(Directory.Listing listing) {
    listed = true;
    info.ifPresent(this::describe);
    listing.registrations().stream().filter(stale -> !registrations.contains(stale))
      .forEach(stale -> write(new Change.Register(stale, false)));
    registrations.stream().filter(own -> unconfirmed.containsKey(own) || !listing.registrations().contains(own))
      .forEach(this::announce);
    changed.run();
  }

  /** Ends the epoch, because the majority or the replica is gone. */
  public void suspend() {
    epoch++;
    target = Optional.empty();
    listed = false;
    sending = false;
    List<Queued> dropped = List.copyOf(queue);
    queue.clear();
    dropped.forEach(queued -> queued.done.fail(ClusterManagerExceptions.noMajority()));
  }

  /** Succeeds when a majority has the registration, however long that takes, or when it is removed before. */
  public Future<Void> add(Registration registration) {
    if (new Change.Register(registration, true).size() > Change.MAX_SIZE) {
      return tooLarge("the address of a consumer");
    }
    registrations.add(registration);
    Future<Void> confirmed = unconfirmed.computeIfAbsent(registration, added -> Promise.promise()).future();
    announce(registration);
    return confirmed;
  }

  private void announce(Registration registration) {
    Promise<Void> waiting = unconfirmed.get(registration);
    write(new Change.Register(registration, true)).onSuccess(written -> {
      if (unconfirmed.remove(registration, waiting)) {
        waiting.complete();
      }
    });
  }

  /** Succeeds also without a majority, so that a verticle can always be undeployed. */
  public Future<Void> remove(Registration registration) {
    boolean known = registrations.remove(registration);
    Future<Void> removed = known ? write(new Change.Register(registration, false)) : Future.succeededFuture();
    Optional.ofNullable(unconfirmed.remove(registration)).ifPresent(Promise::complete);
    return removed.otherwiseEmpty();
  }

  public Future<Void> describe(NodeInfo newInfo) {
    Change change = new Change.Describe(newInfo);
    if (change.size() > Change.MAX_SIZE) {
      return tooLarge("the metadata of this node");
    }
    info = Optional.of(newInfo);
    return write(change).onSuccess(described::tryComplete).recover(later -> described.future());
  }

  /** Fails without a majority; the change may then have been made or not. */
  public Future<Void> write(Change change) {
    if (change.size() > Change.MAX_SIZE) {
      return tooLarge("an entry of a sync map");
    }
    if (!listed) {
      return Future.failedFuture(ClusterManagerExceptions.noMajority());
    }
    Queued queued = new Queued(change, Promise.promise());
    queue.add(queued);
    if (queue.size() == 1) {
      env.execute(this::sendNext);
    }
    return queued.done.future();
  }

  private static Future<Void> tooLarge(String what) {
    return Future.failedFuture(new IllegalArgumentException(what + " is too large; allowed: about " + Change.MAX_SIZE
      + " characters"));
  }

  private void sendNext() {
    if (sending || queue.isEmpty()) {
      return;
    }
    List<Change> changes = new ArrayList<>();
    int size = 0;
    for (Queued queued : queue) {
      size += queued.change.size();
      if (size > Change.MAX_SIZE) {
        break;
      }
      changes.add(queued.change);
    }
    sending = true;
    send(new Command.Update(self.id(), epoch, ++batches, changes));
  }

  private void send(Command.Update update) {
    if (update.epoch() == epoch) {
      update.sendThrough(target.orElseThrow())
        .onComplete(end -> env.execute(() -> answered(update, end.succeeded())));
    }
  }

  /** A batch is repeated until the epoch ends, which it does when the replica shows that this node was removed. */
  private void answered(Command.Update update, boolean applied) {
    if (!applied) {
      env.schedule(self.timing().tick(), () -> send(update));
    } else if (update.epoch() == epoch) {
      List<Queued> written = Stream.generate(queue::remove).limit(update.changes().size()).toList();
      sending = false;
      sendNext();
      written.forEach(queued -> queued.done.complete());
    }
  }

  /** Takes this node out of the directory for good, with all its registrations in one entry. */
  public Future<?> leave() {
    Optional<Replica<Directory>> last = target;
    suspend();
    described.tryFail(ClusterManagerExceptions.left());
    List<Promise<Void>> waiting = List.copyOf(unconfirmed.values());
    unconfirmed.clear();
    waiting.forEach(promise -> promise.fail(ClusterManagerExceptions.left()));
    return last.map(replica -> new Command.Remove(self.id(), Command.Remove.CLOSED).sendThrough(replica))
      .orElse(Future.succeededFuture());
  }
}
