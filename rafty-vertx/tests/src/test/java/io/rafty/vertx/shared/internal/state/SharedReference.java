package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.Shared;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The expected state after each command, and its invariants. The first server that applies a command updates it. */
public final class SharedReference {

  private final WorkSlicer pace = new WorkSlicer(Optional::empty);
  private final State state = new State(pace, new LongPolls());
  private final List<Change> changes = new ArrayList<>();
  private final Map<Long, SharedReply> replies = new HashMap<>();
  private final Set<Long> holding = new HashSet<>();
  private long index;
  private long newestToken;

  /** A server is about to apply a command. */
  public void apply(long at, long time, Buffer command) {
    if (at <= index) {
      return;
    }
    index = at;
    replies.put(at, state.apply(time, Command.decode(command)).result());
    long seen = changes.isEmpty() ? 0 : changes.get(changes.size() - 1).revision();
    changes.addAll(state.maps().history().since(seen));
    long newest = newestToken;
    Map<String, List<Semaphores.Claim>> semaphores = new TreeMap<>();
    state.semaphores().all()
      .forEach(claim -> semaphores.computeIfAbsent(claim.id().name(), name -> new ArrayList<>()).add(claim));
    semaphores.forEach((name, claims) -> check(name, claims, newest));
  }

  /** A server has applied a command, and answers this. */
  public void answered(long at, Buffer reply) {
    SharedReply expected = replies.get(at);
    if (!expected.encode().equals(reply)) {
      throw new Violation("equal replicas", "command " + at + " was answered " + SharedReply.decode(reply)
        + " instead of " + expected);
    }
  }

  private void check(String name, List<Semaphores.Claim> claims, long newest) {
    int permits = claims.get(0).permits();
    List<Semaphores.Claim> holders = claims.stream().filter(Semaphores.Claim::isGranted).toList();
    if (holders.size() > permits || permits > holders.size() && claims.size() > holders.size()) {
      throw new Violation("one holder", name + " has " + holders.size() + " holders of " + claims);
    }
    for (Semaphores.Claim claim : claims) {
      Leases.Lease lease = state.leases().get(claim.id().lease()).orElse(null);
      if (lease == null || lease.deadline() <= state.common().time()) {
        throw new Violation("one holder", name + " has " + claim + " without a lease");
      }
    }
    for (Semaphores.Claim claim : holders) {
      if (holding.add(claim.token())) {
        if (claim.token() <= newest) {
          throw new Violation("fencing", name + " gives token " + claim.token() + " after " + newest);
        }
        newestToken = Math.max(newestToken, claim.token());
      }
    }
  }

  /** The bytes of a snapshot of the expected state. */
  public Buffer snapshot() {
    return Shared.all(SharedSnapshot.of(state, pace, true));
  }

  /** Checks the keys that a map had at a revision. */
  public void checkEntries(String map, long revision, Set<String> keys) {
    Set<String> expected = new TreeSet<>();
    for (Change change : changes) {
      if (change.map().equals("map/" + map) && change.revision() <= revision) {
        expected.remove(change.key());
        change.value().ifPresent(value -> expected.add(change.key()));
      }
    }
    if (!expected.equals(keys)) {
      throw new Violation("watching", map + " had " + keys + " at " + revision + " and not " + expected);
    }
  }

  /** Checks that a service had these instances after {@code from} or more changes. Returns that number of changes. */
  public int checkListing(String service, Set<String> ids, int from) {
    Set<String> listed = new TreeSet<>();
    int number = 0;
    for (Change change : changes) {
      if (number >= from && listed.equals(ids)) {
        return number;
      }
      if (change.map().equals("services") && change.key().startsWith(service + "/")) {
        String id = change.key().substring(service.length() + 1);
        listed.remove(id);
        change.value().ifPresent(value -> listed.add(id));
        number++;
      }
    }
    if (number < from || !listed.equals(ids)) {
      throw new Violation("discovery", "there was no list " + ids + " after " + from + " changes");
    }
    return number;
  }

  /** All changes of a map between two revisions, as a watcher is told of them. */
  public List<String> changes(String map, long after, long through) {
    return changes.stream().filter(change -> change.map().equals("map/" + map))
      .filter(change -> change.revision() > after && change.revision() <= through)
      .map(change -> change.kind() + " " + change.key() + " " + change.revision()).toList();
  }
}
