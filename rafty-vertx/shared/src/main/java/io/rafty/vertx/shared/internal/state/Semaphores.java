package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Capacity;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.QuotaCountedItem;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.buffer.Buffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The semaphores; a lock or an election is one with a single permit. Requests are granted in the order in which they
 * arrived, each with a larger token than all before. When a lease ends, its permits are released and its requests
 * cancelled. No operation visits the requests that wait.
 */
public final class Semaphores {

  /**
   * A request that holds a permit or waits for one.
   *
   * @param permits  the permits of the semaphore
   * @param revision the revision at which the claim was made
   * @param token    the fencing token; 0 while the claim waits
   * @param data     what others can read about the holder, such as the id of a leader
   */
  public record Claim(ClaimId id, int permits, long revision, long token, Buffer data) implements QuotaCountedItem {

    /** This record, its id, name and data, its nodes in two trees, and the counts of a semaphore. */
    private static final int OVERHEAD = 360;

    boolean isGranted() {
      return token > 0;
    }

    @Override
    public long size() {
      return QuotaCountedItem.sizeOf(id.name(), data.length());
    }

    @Override
    public long heapBytes() {
      return OVERHEAD + 2L * id.name().length() + data.length();
    }

    Buffer append(Buffer out) {
      return Bytes.blob(Bytes.text(out, id.name()).appendInt(permits).appendLong(id.lease()).appendLong(id.ticket())
        .appendLong(revision).appendLong(token), data);
    }

    static Claim read(Bytes.In in) {
      String name = in.text();
      int permits = in.count();
      return new Claim(new ClaimId(in.number(), in.number(), name), permits, in.number(), in.number(), in.blob());
    }

    private Claim granted(long with) {
      return new Claim(id, permits, revision, with, data);
    }
  }

  /** The counts of a semaphore that has claims. */
  private record Semaphore(int permits, int held, int waiting) {
  }

  private static final Comparator<Claim> BY_ARRIVAL = Comparator.comparing((Claim claim) -> claim.id().name())
    .thenComparingLong(Claim::revision);

  private final CommonState common;
  private final Map<String, Semaphore> semaphores = new HashMap<>();
  private final TreeMap<ClaimId, Claim> byId = new TreeMap<>(Comparator.comparingLong(ClaimId::lease)
    .thenComparing(ClaimId::name).thenComparingLong(ClaimId::ticket));
  /** The claims of each semaphore in the order of their arrival, so its holders come first. */
  private ImmutableSortedTree<Claim> queues = ImmutableSortedTree.empty(BY_ARRIVAL);
  /** The semaphore from which an ended lease has just gone, until its free permits are granted. */
  private Optional<String> vacated = Optional.empty();

  Semaphores(CommonState common) {
    this.common = common;
  }

  /** The claims of all semaphores, as they are now. */
  public ImmutableSortedTree<Claim> all() {
    return queues;
  }

  private static Predicate<Claim> before(String name) {
    return claim -> claim.id().name().compareTo(name) < 0;
  }

  public List<Claim> holders(String name) {
    Semaphore semaphore = semaphores.get(name);
    return Stream.generate(queues.from(before(name))::next).limit(semaphore == null ? 0 : semaphore.held()).toList();
  }

  /** The number of requests that wait for a permit. */
  public int waiting(String name) {
    Semaphore semaphore = semaphores.get(name);
    return semaphore == null ? 0 : semaphore.waiting();
  }

  Optional<Claim> claim(ClaimId id) {
    return Optional.ofNullable(byId.get(id));
  }

  SharedReply acquire(Command.Acquire acquire, Capacity capacity) {
    ClaimId id = acquire.claim();
    Optional<Claim> known = claim(id);
    if (known.isPresent()) {
      return reply(known.get());
    }
    Semaphore semaphore = semaphores.getOrDefault(id.name(), new Semaphore(acquire.permits(), 0, 0));
    if (semaphore.permits() != acquire.permits()) {
      return SharedReply.of(Status.CONDITION_FAILED, semaphore.permits());
    }
    if (semaphore.waiting() >= capacity.waiting()) {
      return SharedReply.full("maxWaiting", capacity.waiting());
    }
    Optional<SharedReply> full =
      common.refusal(capacity, 1, QuotaCountedItem.sizeOf(id.name(), acquire.data().length()));
    if (full.isPresent()) {
      return full.get();
    }
    add(new Claim(id, acquire.permits(), common.next(), 0, acquire.data()));
    grantOne(id.name());
    return reply(byId.get(id));
  }

  private SharedReply reply(Claim claim) {
    if (claim.isGranted()) {
      return SharedReply.of(Status.OK, claim.token());
    }
    Semaphore semaphore = semaphores.get(claim.id().name());
    int first = queues.count(before(claim.id().name()));
    int ahead = queues.count(other -> BY_ARRIVAL.compare(other, claim) < 0) - first - semaphore.held();
    Contention contention = Contention.of(queues.at(first), semaphore.waiting() - 1, ahead);
    return new SharedReply(Status.WAITING, claim.revision(), Optional.of(contention.encode()), List.of());
  }

  void release(ClaimId id) {
    claim(id).ifPresent(claim -> {
      remove(claim);
      grantOne(id.name());
    });
  }

  /**
   * Removes a claim of a lease that has ended, or passes one of its permits on. False if nothing is left to do. The
   * permits of a semaphore pass on only when the lease has no more claim to it.
   */
  boolean endOne(long lease) {
    vacated = vacated.filter(this::grantOne);
    if (vacated.isPresent()) {
      return true;
    }
    Optional<Claim> next = firstOf(lease);
    next.ifPresent(claim -> {
      remove(claim);
      vacated = Optional.of(claim.id().name())
        .filter(name -> firstOf(lease).filter(more -> more.id().name().equals(name)).isEmpty());
    });
    return next.isPresent();
  }

  private Optional<Claim> firstOf(long lease) {
    return Optional.ofNullable(byId.ceilingEntry(new ClaimId(lease, Long.MIN_VALUE, ""))).map(Map.Entry::getValue)
      .filter(claim -> claim.id().lease() == lease);
  }

  /** Grants a free permit to the claim that has waited longest. False if there is no such permit or claim. */
  private boolean grantOne(String name) {
    Semaphore semaphore = semaphores.get(name);
    if (semaphore == null || semaphore.waiting() == 0 || semaphore.held() >= semaphore.permits()) {
      return false;
    }
    Claim granted = queues.at(queues.count(before(name)) + semaphore.held()).granted(common.next());
    queues = queues.with(granted);
    byId.put(granted.id(), granted);
    count(granted, 1, -1);
    common.observer().claimChanged(granted.id());
    return true;
  }

  /** Adds a claim at the end. */
  void add(Claim claim) {
    queues = queues.with(claim);
    byId.put(claim.id(), claim);
    count(claim, claim.isGranted() ? 1 : 0, claim.isGranted() ? 0 : 1);
    common.reserve(claim);
  }

  private void remove(Claim claim) {
    queues = queues.without(claim);
    byId.remove(claim.id());
    count(claim, claim.isGranted() ? -1 : 0, claim.isGranted() ? 0 : -1);
    common.free(claim);
    common.observer().claimChanged(claim.id());
  }

  private void count(Claim claim, int moreHeld, int moreWaiting) {
    semaphores.merge(claim.id().name(), new Semaphore(claim.permits(), moreHeld, moreWaiting), (before, more) -> {
      Semaphore sum = new Semaphore(before.permits(), before.held() + more.held(), before.waiting() + more.waiting());
      return sum.held() + sum.waiting() == 0 ? null : sum;
    });
  }
}
