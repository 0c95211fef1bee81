package io.rafty.vertx.cluster;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.SharedDataOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Uses one counter, one map and locks on all nodes, and judges the results.
 *
 * <p>One allowance: clusters that were founded apart, or anew under {@code CONTINUE}, each have their own data.
 * When they merge, that of any one may stay in service; {@link MergeTest} checks which. The rest must be kept. And
 * if an ordeal kills a majority, it may allow the loss of the last writes, but never a second holder of the lock.
 */
final class LocksAndCounters {

  private record Holder(SimNode node, FencedLock lock) {
  }

  /** The directory under which data began, and whether its nodes had used other data by then. */
  private record Birth(String directory, boolean replaces) {
  }

  private static final class Ledger {
    private final NavigableSet<Long> counts = new TreeSet<>(Set.of(0L));
    /** By the name of the lock, and by token. */
    private Map<String, NavigableMap<Long, Holder>> holders = new HashMap<>();
    /** Those whose write was acknowledged. */
    private final Set<String> keys = new TreeSet<>();
    /** What each node has had, and so outlives any gap. */
    private Set<String> settledKeys = Set.of();
    private long settledCount;

    private void settle() {
      settledKeys = Set.copyOf(keys);
      settledCount = counts.last();
    }

    private Ledger withoutValues() {
      Ledger next = new Ledger();
      next.holders = holders;
      return next;
    }

    private Ledger afterGap() {
      Ledger next = withoutValues();
      next.keys.addAll(settledKeys);
      next.counts.add(settledCount);
      next.settle();
      return next;
    }
  }

  private final Fleet fleet;
  private final Map<String, Ledger> ledgers = new HashMap<>();
  /** The origins of the directories whose nodes have used data. */
  private final Set<String> withData = new HashSet<>();
  /** By the origin of the data. */
  private final Map<String, Birth> births = new HashMap<>();
  /** The origin of the first used data, by that of the directory under which it began. */
  private final Map<String, String> origins = new HashMap<>();
  /** The origins of the data that an operator has given up, or whose last copy has died. */
  private final Set<String> discarded = new HashSet<>();
  private final Set<String> givenUpByOperator = new HashSet<>();
  /** By the history of the data: the time of its latest gap. */
  private final Map<String, Long> gaps = new HashMap<>();
  /** When each gap was, by its time on the clock of the node that continued. */
  private final Map<Long, Long> gapTimes = new HashMap<>();
  /** If all results must fit one history: the origin of its data. */
  private String onlyOrigin = "";
  private boolean majorityDied;
  private boolean allCopiesDied;
  private long firstUse;
  private long increments;
  private long writes;
  private boolean apart;
  private boolean together;

  LocksAndCounters(Fleet fleet) {
    this.fleet = fleet;
  }

  void unusedUntil(long time) {
    firstUse = time;
  }

  /** Clusters with data folders are founded apart. Otherwise, all directories must have the same data. */
  void foundedApart() {
    apart = true;
  }

  /** Withdraws the allowance: all results must fit one history. */
  void neverApart() {
    together = true;
  }

  boolean mayBeApart() {
    return !together;
  }

  /** Until the next peace. If no other node has a copy, all of the data may be lost. */
  void mayLoseLastWrites(SimNode victim) {
    majorityDied = true;
    origin(victim).filter(origin -> fleet.staying().stream().noneMatch(other -> other != victim
      && other.host.state(DataGroup.NAME).filter(state -> isCopy(state) && !wasRemoved(state)).isPresent()
      && origin(other).equals(Optional.of(origin)))).ifPresent(origin -> {
        discarded.add(origin);
        allCopiesDied = true;
      });
  }

  /** Also a learner has a copy, once it has read its own admission. */
  private static boolean isCopy(NodeState state) {
    return state.configuration().isVoter(state.id())
      || state.configuration().member(state.id()).filter(own -> own.since() <= state.commitIndex()).isPresent();
  }

  /** A replica in memory that its cluster has removed is dropped as soon as its node learns of the removal. */
  private boolean wasRemoved(NodeState replica) {
    return fleet.options.getDataFolder().isEmpty() && Voters.states(DataGroup.NAME, fleet.nodes()).stream()
      .filter(other -> other.commitIndex() > replica.lastIndex()).map(NodeState::configuration)
      .filter(newer -> newer.clusterId().equals(replica.configuration().clusterId()))
      .anyMatch(newer -> newer.everybody().stream().noneMatch(member -> member.id().equals(replica.id())));
  }

  void everyNodeHasAll() {
    fleet.nodes().stream().filter(node -> origin(node).isPresent()).findFirst().ifPresent(node -> {
      ledger(node).settle();
      if (allCopiesDied) {
        // The data that has begun since must stay, as the first had to.
        births.put(origin(node).orElseThrow(), new Birth(directory(node), false));
        origins.put(directory(node), origin(node).orElseThrow());
        allCopiesDied = false;
      }
    });
    majorityDied = false;
  }

  boolean inUse() {
    return fleet.now() >= firstUse;
  }

  void use(SimNode node) {
    if (inUse() && fleet.random.nextInt(3) > 0) {
      mustWork(node, count(node));
      mustWork(node, read(node));
      mustWork(node, fleet.random.nextInt(4) > 0 ? put(node) : findKeys(node));
    } else if (inUse()) {
      lock(node, 1000).onSuccess(held -> node.host.env().schedule(fleet.random.nextInt(800), held::release));
    }
  }

  private void mustWork(SimNode node, Future<?> call) {
    boolean gentle = fleet.gentle();
    call.onFailure(cause -> fleet.check(!gentle || node.leaving(), Guarantee.MAJORITY,
      () -> "a call of " + node + " fails although a majority lives: " + cause));
  }

  private Future<Long> read(SimNode node) {
    return node.manager.sharedData().compose(data -> data.getCounter("counter")).compose(counter -> {
      long before = ledger(node).counts.last();
      return counter.get().onSuccess(count -> fleet.check(count >= before, Guarantee.LOCKS_AND_COUNTERS,
        () -> node + " reads " + count + " after " + before));
    });
  }

  Future<Void> put(SimNode node) {
    String key = "key " + ++writes;
    return node.manager.sharedData().compose(data -> data.getAsyncMap("map")).compose(map -> {
      Ledger ledger = ledger(node);
      return map.put(key, Buffer.buffer(node.id)).onSuccess(written -> {
        fleet.coverage.count("written");
        ledger.keys.add(key);
      });
    });
  }

  Future<Set<String>> findKeys(SimNode node) {
    return node.manager.sharedData().compose(data -> data.getAsyncMap("map")).compose(map -> {
      Set<String> missing = new TreeSet<>(ledger(node).keys);
      return map.keys().onSuccess(keys -> {
        missing.removeAll(keys);
        fleet.check(missing.isEmpty(), Guarantee.LOCKS_AND_COUNTERS, () -> node + " does not find " + missing);
      });
    });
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
    return lock(node, "lock", timeout);
  }

  Future<FencedLock> lock(SimNode node, String name, long timeout) {
    return node.manager.sharedData().compose(data -> {
      NavigableMap<Long, Holder> holders = ledger(node).holders.computeIfAbsent(name, first -> new TreeMap<>());
      long before = holders.isEmpty() ? 0 : holders.lastKey();
      Optional<Long> gap = clusterOf(node).gap().map(gapTimes::get);
      return node.manager.lock(name, timeout).onSuccess(lock -> {
        fleet.coverage.count("locked");
        gap.ifPresent(time -> fleet.check(fleet.now() - time >= trustedLease(), Guarantee.LOCKS_AND_COUNTERS,
          () -> node + " gets the lock " + (fleet.now() - time) + " ms after a gap"));
        fleet.check(lock.token() > before && holders.put(lock.token(), new Holder(node, lock)) == null,
          Guarantee.LOCKS_AND_COUNTERS, () -> node + " gets token " + lock.token() + " after " + before);
        holders.headMap(holders.lastKey()).values().forEach(earlier ->
          fleet.check(!earlier.node.alive() || !earlier.lock.isHeld(), Guarantee.LOCKS_AND_COUNTERS,
            () -> earlier.node + " still holds the lock that " + node + " gets"));
      });
    });
  }

  /** For so long a holder relies on a renewal. The rest of the lease is for clocks that run at different speeds. */
  private double trustedLease() {
    SharedDataOptions options = fleet.options.getSharedData();
    return options.getLeaseMillis() * (1 - options.getMaxClockDrift());
  }

  void discard(SimNode holder) {
    origin(holder).ifPresent(discarded::add);
  }

  /** Records that an operator prefers data that was set aside to the data that this node serves. */
  void giveUpDataInService(SimNode holder) {
    origin(holder).ifPresent(givenUpByOperator::add);
  }

  /** Unless availability is preferred, some node has each data to which a write was acknowledged. */
  void checkKept() {
    if (!together && fleet.options.getOnLostMajority() == OnLostMajority.WAIT) {
      List<String> held = fleet.nodes().stream().flatMap(node -> origin(node).stream()).toList();
      ledgers.keySet().forEach(origin -> fleet.check(!hasValues(origin) || held.contains(origin)
        || discarded.contains(origin), Guarantee.LOCKS_AND_COUNTERS,
        () -> "no node has kept the data of origin " + origin));
    }
  }

  private boolean hasValues(String origin) {
    Ledger ledger = ledgers.get(together ? "the only one" : origin);
    return ledger != null && (!ledger.keys.isEmpty() || ledger.counts.last() > 0);
  }

  private static Optional<String> origin(SimNode node) {
    return node.host.state(DataGroup.NAME).map(state -> ClusterId.parse(state.configuration().clusterId()).origin());
  }

  void held(SimNode node, NodeState state) {
    ClusterId data = ClusterId.parse(state.configuration().clusterId());
    if (data.gap().isPresent() && gapTimes.putIfAbsent(data.gap().get(), fleet.now()) == null && majorityDied) {
      checkNewest(node, data, state.lastIndex());
    }
    // In one history, data without a value may give way when the sides of a partition meet.
    births.computeIfAbsent(data.origin(), founded -> new Birth(directory(node),
      withData.contains(directory(node)) && (!together || hasValues(founded)) && !hasChosenOtherData(directory(node))));
  }

  /**
   * True if an operator has given up the data of this directory for data that was set aside. That data may turn out to
   * be empty, and then gives way to new data. {@link #checkKept} fails if it had values.
   */
  private boolean hasChosenOtherData(String directory) {
    return givenUpByOperator.contains(origins.get(directory));
  }

  /** A gap may lose only what no survivor knows to be committed. The founder's last entry is a new one. */
  private void checkNewest(SimNode founder, ClusterId data, long lastIndex) {
    Voters.states(DataGroup.NAME, fleet.staying()).stream().filter(other -> {
      ClusterId its = ClusterId.parse(other.configuration().clusterId());
      return its.origin().equals(data.origin()) && its.foundedAt() < data.foundedAt();
    }).forEach(other -> fleet.check(other.commitIndex() < lastIndex, Guarantee.LOCKS_AND_COUNTERS,
      () -> founder + " continues at " + lastIndex + " without the newer copy: " + Voters.describe(other)));
  }

  private String directory(SimNode node) {
    return fleet.options.getDataFolder().isEmpty() || apart ? ClusterId.parse(node.replica().cluster()).origin()
      : "any";
  }

  private static ClusterId clusterOf(SimNode node) {
    return ClusterId.parse(node.host.state(DataGroup.NAME).map(state -> state.configuration().clusterId()).orElse(""));
  }

  private Ledger ledger(SimNode node) {
    ClusterId data = clusterOf(node);
    boolean waits = fleet.options.getOnLostMajority() == OnLostMajority.WAIT;
    if (waits && node.connected() && !data.text().isEmpty()) {
      withData.add(directory(node));
      Birth birth = births.get(data.origin());
      // Data without a value gives way in a merger.
      origins.merge(birth.directory, data.origin(),
        (first, now) -> hasValues(first) && !givenUpByOperator.contains(first) ? first : now);
      fleet.check(!birth.replaces && origins.get(birth.directory).equals(data.origin()) || allCopiesDied,
        Guarantee.LOCKS_AND_COUNTERS, () -> "the cluster of " + node + " has lost its data");
    }
    String history = together ? "the only one" : waits ? data.origin() : data.text();
    ledgers.computeIfAbsent(history, first -> new Ledger());
    if (together && waits && !data.text().isEmpty() && !data.origin().equals(onlyOrigin)) {
      if (allCopiesDied && discarded.contains(onlyOrigin)) {
        ledgers.put(history, ledgers.get(history).withoutValues());
      }
      onlyOrigin = data.origin();
    }
    data.gap().filter(gap -> gap > gaps.getOrDefault(history, 0L)).ifPresent(gap -> {
      fleet.coverage.count("continued after a gap");
      fleet.check(majorityDied || !hasValues(data.origin()), Guarantee.LOCKS_AND_COUNTERS,
        () -> node + " continues without a majority that lives");
      gaps.put(history, gap);
      ledgers.put(history, ledgers.get(history).afterGap());
    });
    return ledgers.get(history);
  }
}
