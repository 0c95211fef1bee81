package io.rafty.vertx.cluster;

import io.rafty.vertx.shared.FencedLock;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Uses one counter and one lock on all nodes, and judges the results.
 *
 * <p>One allowance: clusters that were founded apart, or anew under {@code CONTINUE}, each have their own data.
 */
final class LocksAndCounters {

  private record Holder(SimNode node, FencedLock lock) {
  }

  private static final class Ledger {
    private final NavigableSet<Long> counts = new TreeSet<>(Set.of(0L));
    private final NavigableMap<Long, Holder> holders = new TreeMap<>();
  }

  private final Fleet fleet;
  private final Map<String, Ledger> ledgers = new HashMap<>();
  /** The origin of the data, by that of the directory. */
  private final Map<String, String> origins = new HashMap<>();
  private long firstUse;
  private long increments;

  LocksAndCounters(Fleet fleet) {
    this.fleet = fleet;
  }

  void unusedUntil(long time) {
    firstUse = time;
  }

  boolean inUse() {
    return fleet.now() >= firstUse;
  }

  void use(SimNode node) {
    if (inUse() && fleet.random.nextInt(3) > 0) {
      count(node);
    } else if (inUse()) {
      lock(node, 1000).onSuccess(held -> node.host.env().schedule(fleet.random.nextInt(800), held::release));
    }
  }

  Future<Long> count(SimNode node) {
    return node.manager.sharedData().compose(data -> data.getCounter("counter")).compose(counter -> {
      Ledger ledger = ledger(node);
      long before = ledger.counts.last();
      increments++;
      return counter.incrementAndGet().onSuccess(count -> {
        fleet.coverage.count("counted");
        fleet.check(count > before && count <= increments && ledger.counts.add(count), Guarantee.LOCKS_AND_COUNTERS,
          () -> node + " counts " + count + " after " + before + " and " + increments + " attempts");
      });
    });
  }

  Future<FencedLock> lock(SimNode node, long timeout) {
    return node.manager.sharedData().compose(data -> {
      Ledger ledger = ledger(node);
      long before = ledger.holders.isEmpty() ? 0 : ledger.holders.lastKey();
      return data.getLockWithTimeout("lock", timeout).onSuccess(lock -> {
        fleet.coverage.count("locked");
        fleet.check(lock.token() > before && ledger.holders.put(lock.token(), new Holder(node, lock)) == null,
          Guarantee.LOCKS_AND_COUNTERS, () -> node + " gets token " + lock.token() + " after " + before);
        ledger.holders.headMap(ledger.holders.lastKey()).values().forEach(earlier ->
          fleet.check(!earlier.node.alive() || !earlier.lock.isHeld(), Guarantee.LOCKS_AND_COUNTERS,
            () -> earlier.node + " still holds the lock that " + node + " gets"));
      });
    });
  }

  private Ledger ledger(SimNode node) {
    ClusterId data = ClusterId.parse(node.host.state(DataGroup.NAME).map(state -> state.configuration().clusterId())
      .orElse(""));
    boolean waits = fleet.options.getOnLostMajority() == OnLostMajority.WAIT;
    if (waits && node.connected() && !data.text().isEmpty()) {
      String directory = fleet.options.getDataFolder().isEmpty() ? ClusterId.parse(node.replica().cluster()).origin()
        : "any";
      fleet.check(origins.computeIfAbsent(directory, first -> data.origin()).equals(data.origin()),
        Guarantee.LOCKS_AND_COUNTERS, () -> "the cluster of " + node + " has lost its data");
    }
    return ledgers.computeIfAbsent(waits ? data.origin() : data.text(), first -> new Ledger());
  }
}
