package io.rafty.vertx.shared;

import io.rafty.vertx.shared.SharedReply.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The leases. A lease expires when it was not renewed for its full duration, by the cluster's time. */
final class Leases {

  /**
   * A lease.
   *
   * @param released the largest ticket that was released or cancelled. New claims up to that ticket are refused, since
   *                 they may be delayed copies of cancelled ones
   */
  record Lease(long ttl, long deadline, long released) {
  }

  private record Due(long deadline, long lease) {
  }

  private final CommonState common;
  private final TreeMap<Long, Lease> leases = new TreeMap<>();
  private final TreeSet<Due> dues = new TreeSet<>(Comparator.comparingLong(Due::deadline).thenComparing(Due::lease));

  Leases(CommonState common) {
    this.common = common;
  }

  Map<Long, Lease> all() {
    return leases;
  }

  boolean has(long lease) {
    return leases.containsKey(lease);
  }

  SharedReply open(long ttl, Capacity capacity) {
    Optional<SharedReply> full = common.refusal(capacity, 1, CommonState.size("", 0));
    if (full.isPresent()) {
      return full.get();
    }
    long lease = common.next();
    add(lease, new Lease(ttl, common.time() + ttl, 0));
    return SharedReply.of(Status.OK, lease);
  }

  SharedReply keep(long id) {
    Lease lease = leases.get(id);
    if (lease == null) {
      return SharedReply.of(Status.GONE);
    }
    remove(id);
    add(id, new Lease(lease.ttl(), common.time() + lease.ttl(), lease.released()));
    return SharedReply.of(Status.OK, id);
  }

  /** True if this claim, or a later one of the same lease, was released or cancelled. */
  boolean isReleased(ClaimId claim) {
    return claim.ticket() <= leases.get(claim.lease()).released();
  }

  /** Called when a claim was released or cancelled, even if the claim itself has not arrived yet. */
  void release(ClaimId claim) {
    leases.computeIfPresent(claim.lease(), (id, lease) ->
      new Lease(lease.ttl(), lease.deadline(), Math.max(lease.released(), claim.ticket())));
  }

  void add(long id, Lease lease) {
    leases.put(id, lease);
    dues.add(new Due(lease.deadline(), id));
    common.reserve(CommonState.size("", 0));
  }

  void remove(long id) {
    Lease lease = leases.remove(id);
    dues.remove(new Due(lease.deadline(), id));
    common.free(CommonState.size("", 0));
  }

  /** When the next lease expires, unless it is renewed. */
  Optional<Long> nextDeadline() {
    return dues.isEmpty() ? Optional.empty() : Optional.of(dues.first().deadline());
  }

  /** The leases that have expired. */
  List<Long> expired() {
    List<Long> expired = new ArrayList<>();
    for (Due due : dues) {
      if (due.deadline() > common.time()) {
        break;
      }
      expired.add(due.lease());
    }
    return expired;
  }
}
