package io.rafty.vertx.shared;

import io.rafty.vertx.shared.SharedReply.Status;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The semaphores; a lock or an election is one with a single permit. Requests are granted in the order in which they
 * arrived, each with a larger token than all before. When a lease ends, its permits are released and its requests
 * cancelled.
 */
final class Semaphores {

  /**
   * A request that holds a permit or waits for one.
   *
   * @param revision the revision at which the claim was made
   * @param token    the fencing token; 0 while the claim waits
   * @param data     what others can read about the holder, such as the id of a leader
   */
  record Claim(ClaimId id, long revision, long token, Buffer data) {

    boolean isGranted() {
      return token > 0;
    }

    Buffer append(Buffer out) {
      return Bytes.blob(out.appendLong(id.lease()).appendLong(id.ticket()).appendLong(revision).appendLong(token),
        data);
    }

    static Claim read(String name, Bytes.In in) {
      return new Claim(new ClaimId(in.number(), in.number(), name), in.number(), in.number(), in.blob());
    }

    private Claim granted(long with) {
      return new Claim(id, revision, with, data);
    }
  }

  /** A semaphore with its claims: first the holders, then those that wait, in the order in which they arrived. */
  record Semaphore(int permits, List<Claim> claims) {

    private long held() {
      return claims.stream().filter(Claim::isGranted).count();
    }
  }

  private final CommonState common;
  private final TreeMap<String, Semaphore> semaphores = new TreeMap<>();
  private final TreeMap<Long, TreeSet<String>> namesOfLease = new TreeMap<>();

  Semaphores(CommonState common) {
    this.common = common;
  }

  /** The topic of polls that wait for a permit of this semaphore. */
  static String topic(String name) {
    return "semaphore " + name;
  }

  Map<String, Semaphore> all() {
    return semaphores;
  }

  List<Claim> claims(String name) {
    return Optional.ofNullable(semaphores.get(name)).map(Semaphore::claims).orElse(List.of());
  }

  Optional<Claim> claim(ClaimId id) {
    return claims(id.name()).stream().filter(claim -> claim.id().equals(id)).findFirst();
  }

  SharedReply acquire(Command.Acquire acquire, Capacity capacity) {
    ClaimId id = acquire.claim();
    Optional<Claim> known = claim(id);
    if (known.isPresent()) {
      return reply(known.get());
    }
    Semaphore semaphore = semaphores.getOrDefault(id.name(), new Semaphore(acquire.permits(), List.of()));
    if (semaphore.permits() != acquire.permits()) {
      return SharedReply.of(Status.CONDITION_FAILED, semaphore.permits());
    }
    long waiting = semaphore.claims().size() - semaphore.held();
    if (waiting >= capacity.waiting()) {
      return SharedReply.full("maxWaiting", capacity.waiting());
    }
    Optional<SharedReply> full = common.refusal(capacity, 1, CommonState.size(id.name(), acquire.data().length()));
    if (full.isPresent()) {
      return full.get();
    }
    add(acquire.permits(), new Claim(id, common.next(), 0, acquire.data()));
    grant(id.name());
    return reply(claim(id).orElseThrow());
  }

  private SharedReply reply(Claim claim) {
    return claim.isGranted() ? SharedReply.of(Status.OK, claim.token())
      : new SharedReply(Status.WAITING, claim.revision(),
        Optional.of(Contention.of(semaphores.get(claim.id().name()), claim).encode()), List.of());
  }

  void release(ClaimId id) {
    claim(id).ifPresent(claim -> {
      remove(claim);
      if (claims(id.name()).stream().noneMatch(other -> other.id().lease() == id.lease())) {
        forget(id.lease(), id.name());
      }
      grant(id.name());
    });
  }

  /** Removes the claims of a lease that has ended. */
  void ended(long lease) {
    Optional.ofNullable(namesOfLease.remove(lease)).ifPresent(names -> names.forEach(name -> {
      claims(name).stream().filter(claim -> claim.id().lease() == lease).toList().forEach(this::remove);
      grant(name);
    }));
  }

  private void grant(String name) {
    common.touch(topic(name));
    Semaphore semaphore = semaphores.get(name);
    if (semaphore == null) {
      return;
    }
    int free = (int) (semaphore.permits() - semaphore.held());
    List<Claim> claims = semaphore.claims();
    for (int i = 0; i < claims.size() && free > 0; i++) {
      if (!claims.get(i).isGranted()) {
        claims.set(i, claims.get(i).granted(common.next()));
        free--;
      }
    }
  }

  /** Adds a claim at the end. */
  void add(int permits, Claim claim) {
    String name = claim.id().name();
    semaphores.computeIfAbsent(name, key -> new Semaphore(permits, new ArrayList<>())).claims().add(claim);
    namesOfLease.computeIfAbsent(claim.id().lease(), key -> new TreeSet<>()).add(name);
    common.reserve(CommonState.size(name, claim.data().length()));
  }

  private void remove(Claim claim) {
    String name = claim.id().name();
    List<Claim> claims = semaphores.get(name).claims();
    claims.remove(claim);
    if (claims.isEmpty()) {
      semaphores.remove(name);
    }
    common.free(CommonState.size(name, claim.data().length()));
  }

  private void forget(long lease, String name) {
    TreeSet<String> names = namesOfLease.get(lease);
    names.remove(name);
    if (names.isEmpty()) {
      namesOfLease.remove(lease);
    }
  }
}
