package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.internal.format.Capacity;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.QuotaCountedItem;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The replicated state. It depends only on the commands, their order and their times. Whatever is visited in order is
 * sorted, so that every server does the same, whether it has applied all commands or restored a snapshot.
 *
 * <p>One command may remove any number of items: those that have expired, or belong to a lease or a map. They go one at
 * a time, with pauses, and the command is applied when the last has gone.
 */
public final class State {

  /** A counter that is not 0. */
  public record Count(String name, long value) implements QuotaCountedItem {

    @Override
    public long size() {
      return QuotaCountedItem.sizeOf(name, Long.BYTES);
    }

    @Override
    public long heapBytes() {
      return 104 + 2L * name.length();
    }
  }

  private static final int REMOVAL_UNITS = 2;

  private final WorkSlicer pace;
  private final CommonState common;
  private final Leases leases;
  private final Semaphores semaphores;
  private final Maps maps;
  private ImmutableSortedTree<Count> counters = ImmutableSortedTree.empty(Comparator.comparing(Count::name));
  /** The lease whose claims and entries are being removed; 0 for none. */
  private long ending;

  public State(WorkSlicer pace, CommonState.Observer observer) {
    this.pace = pace;
    this.common = new CommonState(observer);
    this.leases = new Leases(common);
    this.semaphores = new Semaphores(common);
    this.maps = new Maps(common);
  }

  public CommonState common() {
    return common;
  }

  Leases leases() {
    return leases;
  }

  public Semaphores semaphores() {
    return semaphores;
  }

  public Maps maps() {
    return maps;
  }

  /** The counters as they are now. */
  public ImmutableSortedTree<Count> counters() {
    return counters;
  }

  /** Advances the cluster's time, then applies a command. Nobody may use the state until the result is complete. */
  public Future<SharedReply> apply(long time, Command command) {
    return advance(time).compose(current -> {
      SharedReply reply = apply(command, Capacity.IMPLIED);
      return removeAll().map(reply);
    });
  }

  private SharedReply apply(Command command, Capacity capacity) {
    return switch (command) {
      case Command.Tick _ -> SharedReply.of(Status.OK);
      case Command.Open open -> leases.open(open.ttl(), capacity);
      case Command.Keep keep -> leases.keep(keep.lease());
      case Command.End end -> {
        leases.get(end.lease()).ifPresent(this::end);
        yield SharedReply.of(Status.OK);
      }
      case Command.Acquire acquire -> acquire(acquire, capacity);
      case Command.Release release -> {
        leases.release(release.claim());
        semaphores.release(release.claim());
        yield SharedReply.of(Status.OK);
      }
      case Command.Put put ->
        put.lease() == 0 || leases.has(put.lease()) ? maps.put(put, capacity) : SharedReply.of(Status.GONE);
      case Command.Remove remove -> maps.remove(remove);
      case Command.Clear clear -> maps.clear(clear.map());
      case Command.Raise raise -> {
        common.raise(raise.floor());
        yield SharedReply.of(Status.OK);
      }
      case Command.Add add -> set(add.counter(), counter(add.counter()) + add.delta(), capacity);
      case Command.Swap swap -> {
        long now = counter(swap.counter());
        yield now == swap.expected() ? set(swap.counter(), swap.value(), capacity)
          : SharedReply.of(Status.CONDITION_FAILED, now);
      }
      case Command.Limited limited -> apply(limited.command(), limited.capacity());
    };
  }

  private SharedReply acquire(Command.Acquire acquire, Capacity capacity) {
    if (!leases.has(acquire.claim().lease())) {
      return SharedReply.of(Status.GONE);
    }
    boolean known = semaphores.claim(acquire.claim()).isPresent();
    return !known && leases.isReleased(acquire.claim()) ? SharedReply.of(Status.RELEASED)
      : semaphores.acquire(acquire, capacity);
  }

  /**
   * Advances the cluster's time, and removes what has expired. This also happens for a command that cannot be decoded.
   */
  public Future<Void> advance(long time) {
    common.advance(time);
    return removeAll();
  }

  /** Continues after a higher revision, because a lost cluster may have used those in between. */
  public void skipRevisionsTo(long revision) {
    maps.history().add(new History.Gap(common.revision(), revision));
    common.raise(revision);
  }

  private Future<Void> removeAll() {
    return pace.repeat(() -> removeOne() ? REMOVAL_UNITS : 0);
  }

  /** The order decides revisions and tokens: lease by lease, first its claims, then its entries; then all others. */
  private boolean removeOne() {
    if (ending != 0 && (semaphores.endOne(ending) || maps.endOne(ending))) {
      return true;
    }
    ending = 0;
    leases.firstExpired().ifPresent(this::end);
    return ending != 0 || maps.expireOne() || maps.clearOne();
  }

  private void end(Leases.Lease lease) {
    leases.remove(lease);
    ending = lease.id();
  }

  private Optional<Count> find(String counter) {
    return counters.first(each -> each.name().compareTo(counter) < 0).filter(each -> each.name().equals(counter));
  }

  /** The value of a counter. A counter that is 0 is not stored. */
  public long counter(String name) {
    return find(name).map(Count::value).orElse(0L);
  }

  private SharedReply set(String name, long value, Capacity capacity) {
    Optional<Count> before = find(name);
    Count counter = new Count(name, value);
    Optional<SharedReply> full = common.refusal(capacity, 1, counter.size());
    if (before.isEmpty() && value != 0 && full.isPresent()) {
      return full.get();
    }
    before.ifPresent(common::free);
    if (value == 0) {
      counters = counters.without(counter);
    } else {
      add(counter);
    }
    return SharedReply.of(Status.OK, value);
  }

  /** Adds a counter, whatever the limits are. */
  void add(Count counter) {
    counters = counters.with(counter);
    common.reserve(counter);
  }

  /** When the next lease or entry expires. */
  public Optional<Long> nextDue() {
    return Stream.of(leases.nextDeadline(), maps.nextExpiry()).flatMap(Optional::stream).min(Long::compare);
  }
}
