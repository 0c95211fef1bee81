package io.rafty.vertx.internal.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.groups.GroupRegistryEntry.Kind;
import io.rafty.vertx.log.Leftovers;
import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The power fails while the registry of groups is appended to, and while a start rewrites its torn file. */
@Simulated
class RegistryCrashTest {

  private static final int LIVES = 12;

  @Test
  void aDurableEntrySurvivesAllCrashesAndLeftovers() {
    assertTrue(Depth.seeds(Depth.seedCount(100, 2_000)).map(RegistryCrashTest::play).sum() > 0,
      "no leftover was replaced");
  }

  /** Returns how many leftovers a start has replaced. */
  private static int play(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    VirtualTime time = new VirtualTime();
    SimDisk disk = new SimDisk(random, time);
    List<GroupRegistryEntry> written = new ArrayList<>();
    List<GroupRegistryEntry> durable = new ArrayList<>();
    int replaced = 0;
    for (int life = 0; life < LIVES; life++) {
      boolean hasLeftover = random.nextBoolean();
      if (hasLeftover) {
        Leftovers.put(disk, RegistryFile.NAME + ".part", random);
      }
      RegistryFile file = new RegistryFile(disk);
      Future<List<GroupRegistryEntry>> opened = disk.submit(file::open);
      replaced += hasLeftover && !disk.list().contains(RegistryFile.NAME + ".part") ? 1 : 0;
      for (int appends = random.nextInt(3); appends > 0; appends--) {
        GroupRegistryEntry entry = new GroupRegistryEntry(Kind.DELETED, "g".repeat(1 + random.nextInt(60)),
          "c" + written.size());
        written.add(entry);
        disk.submit(() -> {
          file.append(List.of(entry));
          return entry;
        }).onSuccess(durable::add);
      }
      List<GroupRegistryEntry> expected = List.copyOf(durable);
      for (int steps = random.nextInt(4); steps > 0 && disk.busy(); steps--) {
        time.step();
      }
      if (opened.isComplete()) {
        List<GroupRegistryEntry> found = opened.await();
        assertEquals(expected, found.stream().filter(expected::contains).toList(), "seed " + seed);
        assertTrue(written.containsAll(found), "seed " + seed);
      }
      disk = disk.crash();
      time.step();
    }
    return replaced;
  }
}
