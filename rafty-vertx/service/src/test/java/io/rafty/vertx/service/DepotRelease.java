package io.rafty.vertx.service;

import io.rafty.vertx.service.Depot.Duty;
import io.rafty.vertx.service.Depot.Source;
import io.rafty.vertx.service.Depot.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * One release of the {@link Depot}.
 *
 * @param tasks its migrations and backfills, in the order of their versions
 */
record DepotRelease(int version, int requiredVersion, List<Task> tasks, List<String> consumers) {

  /** Draws the release with which a run begins. The cluster has not reached its version yet. */
  static DepotRelease first(RandomGenerator random) {
    List<Task> tasks = IntStream.rangeClosed(1, Depot.ARCHIVE_VERSION).filter(any -> random.nextInt(3) > 0)
      .mapToObj(version -> task(random, version, random.nextInt(3) == 0)).toList();
    return new DepotRelease(Depot.ARCHIVE_VERSION, 0, tasks, consumers(random));
  }

  private static List<String> consumers(RandomGenerator random) {
    return random.nextBoolean() ? List.of("audit", "mail") : List.of("mail");
  }

  /**
   * Draws the next release. It may delete finished tasks. It may also add a backfill under a number that the cluster
   * has passed, which then ends after tasks with higher numbers.
   */
  DepotRelease next(RandomGenerator random, Set<Integer> finished) {
    List<Task> next = new ArrayList<>(tasks);
    int firstUnfinished = tasks.stream().mapToInt(Task::version).filter(each -> !finished.contains(each)).min()
      .orElse(Integer.MAX_VALUE);
    next.removeIf(task -> task.version() < firstUnfinished && random.nextInt(3) == 0);
    int required = tasks.stream().filter(task -> !next.contains(task)).mapToInt(Task::version)
      .reduce(requiredVersion, Math::max);
    int[] unused = IntStream.rangeClosed(required + 1, version)
      .filter(each -> !finished.contains(each) && tasks.stream().noneMatch(task -> task.version() == each)).toArray();
    boolean addsLateBackfill = unused.length > 0 && random.nextInt(3) > 0;
    if (addsLateBackfill) {
      next.add(task(random, unused[random.nextInt(unused.length)], true));
    }
    int raised = version;
    if (!addsLateBackfill || random.nextBoolean()) {
      for (int added = random.nextInt(3); added > 0; added--) {
        raised += random.nextInt(1, 3);
        next.add(task(random, raised, random.nextBoolean()));
      }
      raised += raised == version ? 1 : random.nextInt(2);
    }
    next.sort(Comparator.comparing(Task::version));
    return new DepotRelease(raised, required, next, random.nextInt(3) == 0 ? consumers(random) : consumers);
  }

  private static Task task(RandomGenerator random, int version, boolean isBackfill) {
    Source source = Source.values()[random.nextInt(isBackfill ? Source.TAGS.ordinal() : Source.values().length)];
    Set<Duty> duties = EnumSet.allOf(Duty.class);
    duties.removeIf(duty -> duty == Duty.REWRITE ? random.nextInt(4) == 0 : random.nextInt(3) > 0);
    if (source == Source.TAGS || source == Source.NOTES) {
      duties.removeAll(Set.of(Duty.REWRITE, Duty.ADD_NOTE));
    }
    if (version < Depot.ARCHIVE_VERSION) {
      duties.remove(Duty.ARCHIVE);
    }
    return new Task(version, isBackfill, source, duties);
  }
}
