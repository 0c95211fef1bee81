package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.scenario.SimulatedHeaps;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.SimCluster;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server with a service watches its real heap, and recommends only a quota that this heap can hold. */
@Simulated
class HeapWatchTest implements HeapMeter {

  private static final long MIB = 1 << 20;

  record Notes(List<String> all) {
  }

  record Add(int letters) implements Command<Void> {
  }

  private static final Service<Notes, Void> NOTES = Service.create("notes", Notes.class)
    .command(Add.class, (notes, add, step) -> {
      notes.all.add("x".repeat(add.letters));
      return null;
    });

  private final SimulatedHeaps heaps = new SimulatedHeaps();
  private final SimCluster cluster = SimCluster.of(1).unwrapped().plant(heaps).machines(NOTES::newMachine);
  private long otherBytes;

  @Override
  public long used() {
    return otherBytes + heaps.of("a").stateBytes();
  }

  @Override
  public long survived() {
    return used();
  }

  @Override
  public long survivedMajorCollection() {
    return used();
  }

  private void start(long heap, long quota) {
    heaps.reset("a", heap, this);
    cluster.limits(options -> options.setMaxStateBytes(quota)).start("a").run(3_000);
  }

  private String condition(String kind) {
    return cluster.server("a").node().conditions().stream().filter(each -> each.kind().equals(kind))
      .map(NodeCondition::detail).findFirst().orElse("");
  }

  private String adviceWhenFull() {
    for (boolean hasRoom = true; hasRoom; ) {
      Future<Void> request = NOTES.on(cluster.server("a").node()).request(new Add(200_000));
      cluster.runUntil("a response", 30_000, request::isComplete);
      hasRoom = request.succeeded();
    }
    cluster.run(1_000);
    return condition("quota-full");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, RaftOptions.DEFAULT_MAX_STATE_BYTES})
  void otherDataThatFillsTheHeapIsReportedWithAndWithoutAQuota(long quota) {
    start(64 * MIB, quota);
    otherBytes = 50 * MIB;
    cluster.run(30_000);
    assertEquals("", condition("heap-low"));

    otherBytes = 58 * MIB;
    cluster.run(12_000);
    assertTrue(condition("heap-low").startsWith("more than 85% of the heap of 64 MiB"));

    otherBytes = 10 * MIB;
    cluster.run(2_000);
    assertEquals("", condition("heap-low"));
  }

  @Test
  void aLargerQuotaIsAdvisedIfTheHeapHasRoom() {
    start(64 * MIB, MIB);

    assertTrue(adviceWhenFull().endsWith("a larger heap, or with a maxStateBytes of up to 16 MiB"));
  }

  @Test
  void aLargerQuotaIsNotAdvisedIfOtherDataFillsTheHeap() {
    otherBytes = 50 * MIB;
    start(64 * MIB, MIB);

    assertTrue(adviceWhenFull()
      .endsWith("a larger heap and without maxStateBytes, so that the quota follows the heap"));
  }

  @Test
  void aLargerQuotaThanTheDefaultIsNotAdvised() {
    start(8 * MIB, RaftOptions.DEFAULT_MAX_STATE_BYTES);

    assertTrue(adviceWhenFull().endsWith("with a larger heap"));
  }

  @Test
  void aQuotaThatCannotFitGetsAWarningButTheServerStarts() {
    start(96 * MIB, 256 * MIB);

    assertTrue(cluster.server("a").state().isLeader());
    assertFalse(heaps.of("a").takeQuotaWarning());
  }

  @Test
  void aQuotaAboveTheDefaultThatFitsGetsNoWarning() {
    start(96 * MIB, 40 * MIB);

    assertTrue(heaps.of("a").takeQuotaWarning());
  }
}
