package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.internal.format.Capacity;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.QuotaCountedItem;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeSet;

/** The leases. A lease expires when it was not renewed for its full duration, by the cluster's time. */
final class Leases {

  /**
   * A lease.
   *
   * @param released the largest ticket that was released or cancelled. New claims up to that ticket are refused, since
   *                 they may be delayed copies of cancelled ones
   */
  record Lease(long id, long ttl, long deadline, long released) implements QuotaCountedItem {

    @Override
    public long size() {
      return QuotaCountedItem.sizeOf("", 0);
    }

    @Override
    public long heapBytes() {
      return 160;
    }
  }

  private record Due(long deadline, long lease) {
  }

  private final CommonState common;
  private final TreeSet<Due> dues = new TreeSet<>(Comparator.comparingLong(Due::deadline).thenComparing(Due::lease));
  private ImmutableSortedTree<Lease> leases = ImmutableSortedTree.empty(Comparator.comparingLong(Lease::id));

  Leases(CommonState common) {
    this.common = common;
  }

  /** The leases as they are now. */
  ImmutableSortedTree<Lease> all() {
    return leases;
  }

  Optional<Lease> get(long id) {
    return leases.first(lease -> lease.id() < id).filter(lease -> lease.id() == id);
  }

  boolean has(long lease) {
    return get(lease).isPresent();
  }

  SharedReply open(long ttl, Capacity capacity) {
    Optional<SharedReply> full = common.refusal(capacity, 1, QuotaCountedItem.sizeOf("", 0));
    if (full.isPresent()) {
      return full.get();
    }
    long id = common.next();
    add(new Lease(id, ttl, common.time() + ttl, 0));
    return SharedReply.of(Status.OK, id);
  }

  SharedReply keep(long id) {
    return get(id).map(lease -> {
      remove(lease);
      add(new Lease(id, lease.ttl(), common.time() + lease.ttl(), lease.released()));
      return SharedReply.of(Status.OK, id);
    }).orElseGet(() -> SharedReply.of(Status.GONE));
  }

  /** True if this claim, or a later one of the same lease, was released or cancelled. */
  boolean isReleased(ClaimId claim) {
    return claim.ticket() <= get(claim.lease()).orElseThrow().released();
  }

  /** Called when a claim was released or cancelled, even if the claim itself has not arrived yet. */
  void release(ClaimId claim) {
    get(claim.lease()).filter(lease -> claim.ticket() > lease.released())
      .ifPresent(lease -> leases = leases.with(new Lease(lease.id(), lease.ttl(), lease.deadline(), claim.ticket())));
  }

  void add(Lease lease) {
    leases = leases.with(lease);
    dues.add(new Due(lease.deadline(), lease.id()));
    common.reserve(lease);
  }

  void remove(Lease lease) {
    leases = leases.without(lease);
    dues.remove(new Due(lease.deadline(), lease.id()));
    common.free(lease);
  }

  /** When the next lease expires, unless it is renewed. */
  Optional<Long> nextDeadline() {
    return dues.isEmpty() ? Optional.empty() : Optional.of(dues.first().deadline());
  }

  /** The lease that has expired first. */
  Optional<Lease> firstExpired() {
    return dues.isEmpty() || dues.first().deadline() > common.time() ? Optional.empty() : get(dues.first().lease());
  }
}
