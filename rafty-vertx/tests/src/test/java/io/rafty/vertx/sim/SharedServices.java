package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.shared.Registration;
import io.rafty.vertx.shared.ServiceInstance;
import io.rafty.vertx.shared.internal.state.SharedReference;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Clients that register instances of a service, look them up and watch them. */
final class SharedServices {

  private static final int COMMIT_NOTICE_MILLIS = 50;
  private static final String SERVICE = "service";

  /** Too short for a registration to be lost and restored between two polls. */
  private static final long LOOK_MICROS = 500;
  private static final int LOOKS = 60;

  /** An instance with a unique id. */
  private static final class Offer {

    private final SharedProcess process;
    private final Registration registration;
    private final int ttl;
    private boolean closing;

    private Offer(SharedProcess process, Registration registration, int ttl) {
      this.process = process;
      this.registration = registration;
      this.ttl = ttl;
    }

    private int ttl() {
      return ttl;
    }

    private boolean open() {
      return !closing && process.alive();
    }

    private boolean listed() {
      return open() && registration.isRegistered();
    }
  }

  private final SimCluster cluster;
  private final SharedReference reference;
  private final BooleanSupplier compared;
  private final Map<String, Offer> offers = new LinkedHashMap<>();
  private final Set<String> requested = new TreeSet<>();
  /** The times from which closed registrations must not be found any more. */
  private final Map<String, Long> gone = new HashMap<>();
  private final Set<String> kept = new TreeSet<>();
  private final Map<SharedProcess, Set<String>> lastTold = new LinkedHashMap<>();

  SharedServices(SimCluster cluster, SharedReference reference, BooleanSupplier compared) {
    this.cluster = cluster;
    this.reference = reference;
    this.compared = compared;
  }

  void begin(SharedProcess process) {
    process.loop(() -> register(process));
    process.loop(() -> register(process));
    process.loop(() -> lookUp(process));
    int[] at = {0};
    process.shared().services().watch(SERVICE, instances -> {
      Set<String> ids = ids(instances);
      process.count("services: told");
      lastTold.put(process, ids);
      if (compared.getAsBoolean()) {
        process.observe(() -> at[0] = reference.checkListing(SERVICE, ids, at[0]));
      }
    });
  }

  private static Set<String> ids(Collection<ServiceInstance> instances) {
    Set<String> ids = new TreeSet<>();
    instances.forEach(instance -> ids.add(instance.id()));
    return ids;
  }

  private void register(SharedProcess process) {
    String id = process.unique();
    int ttl = 500 + process.draw(3_000);
    requested.add(id);
    process.shared().services().register(SERVICE, id, new JsonObject(), ttl).onSuccess(kept -> {
      process.count("services: registered");
      Offer offer = new Offer(process, kept, ttl);
      offers.put(id, offer);
      process.afterUpTo(process.isStopping() ? 1 : 8_000, () -> close(id, offer));
    });
  }

  private void close(String id, Offer offer) {
    if (offer.closing || kept.contains(id)) {
      return;
    }
    offer.closing = true;
    offer.registration.close().onSuccess(closed -> {
      offer.process.count("services: closed");
      gone.put(id, cluster.world().micros());
    }).onComplete(over -> offer.process.loop(() -> register(offer.process)));
  }

  /** A lookup must find all instances listed during all of it, and none that was closed before or never existed. */
  private void lookUp(SharedProcess process) {
    long begin = process.now();
    Set<String> certain = new TreeSet<>();
    offers.forEach((id, offer) -> {
      if (offer.listed()) {
        certain.add(id);
      }
    });
    boolean[] over = {false};
    pollListed(certain, over, LOOKS);
    process.shared().services().lookup(SERVICE).onSuccess(instances -> process.observe(() -> {
      process.count("services: looked up");
      certain.removeIf(id -> !offers.get(id).listed());
      certain.forEach(id -> process.count("services: certainly listed"));
      check(process, ids(instances), certain, begin);
    })).onComplete(done -> {
      over[0] = true;
      process.loop(() -> lookUp(process));
    });
  }

  private void pollListed(Set<String> certain, boolean[] over, int count) {
    if (count == 0) {
      certain.clear();
    }
    certain.removeIf(id -> !offers.get(id).listed());
    if (!over[0] && !certain.isEmpty()) {
      cluster.world().after(LOOK_MICROS, () -> pollListed(certain, over, count - 1));
    }
  }

  private void check(SharedProcess process, Set<String> found, Set<String> certain, long begin) {
    List<String> missing = new ArrayList<>(certain);
    missing.removeAll(found);
    if (!missing.isEmpty()) {
      throw new Violation("discovery", process.name() + " has found " + found + ", but not " + missing);
    }
    for (String id : found) {
      if (!requested.contains(id) || gone.getOrDefault(id, Long.MAX_VALUE) < begin) {
        throw new Violation("discovery", process.name() + " has found " + id + ", which was gone at " + gone.get(id));
      }
    }
  }

  /** True if all open registrations are listed, including those that were lost and restored. */
  boolean allListed() {
    Configuration members = cluster.leader().map(leader -> leader.state().configuration()).orElse(Configuration.NONE);
    return offers.values().stream()
      .filter(offer -> offer.open() && members.member(offer.process.server().id()).isPresent()).allMatch(Offer::listed);
  }

  /** After a while without changes, a lookup and all watches must return exactly the open registrations. */
  void checkLasting(Collection<ServiceInstance> found, Collection<SimServer> members) {
    Set<String> ids = ids(found);
    Set<String> listed = new TreeSet<>();
    offers.forEach((id, offer) -> {
      if (offer.open() && members.contains(offer.process.server())) {
        listed.add(id);
      }
    });
    if (!ids.equals(listed)) {
      throw new Violation("discovery", ids + " are found at the end, but open are " + listed + " at "
        + members.stream().map(SimServer::id).toList());
    }
    // a lease may have expired just before the lookup, and followers apply that a little later than the leader
    Set<SharedProcess> agreed = new HashSet<>();
    for (int millis = 0; millis < COMMIT_NOTICE_MILLIS && agreed.size() < lastTold.size(); millis++) {
      lastTold.keySet().stream().filter(process -> !process.alive() || !members.contains(process.server())
        || lastTold.get(process).equals(ids)).forEach(agreed::add);
      if (agreed.size() < lastTold.size()) {
        cluster.run(1);
      }
    }
    lastTold.forEach((process, told) -> {
      if (!agreed.contains(process)) {
        throw new Violation("discovery", process.name() + " has " + told + " at the end, and a lookup " + ids);
      }
    });
  }

  /** Closes all registrations except {@code count}. */
  void close(int count) {
    List<String> open = offers.keySet().stream().filter(id -> offers.get(id).open())
      .sorted(Comparator.comparingInt((String id) -> offers.get(id).ttl()).reversed()).toList();
    kept.clear();
    kept.addAll(open.subList(0, Math.min(count, open.size())));
    offers.forEach(this::close);
  }
}
