package io.rafty.vertx.internal.memory;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;

/** Measures the heap of this JVM, with any of its garbage collectors. */
final class JvmHeapMeter implements HeapMeter {

  /**
   * The memory pools and collectors. They are loaded at the first use, because the classes of JMX would slow down the
   * start of every server.
   */
  private static final class Pools {
    private static final List<MemoryPoolMXBean> ALL = ManagementFactory.getMemoryPoolMXBeans().stream()
      .filter(pool -> pool.getType() == MemoryType.HEAP).toList();
    /**
     * The collectors that pause the process. ZGC and Shenandoah report their concurrent work, which pauses nothing, as
     * a separate collector whose name ends with "Cycles".
     */
    private static final List<GarbageCollectorMXBean> PAUSING = ManagementFactory.getGarbageCollectorMXBeans().stream()
      .filter(collector -> !collector.getName().endsWith("Cycles")).toList();
  }

  @Override
  public long used() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /**
   * Uses the current usage of the old generation. A young collection moves objects into that generation, but does not
   * update its collection usage.
   */
  @Override
  public long survived() {
    return Pools.ALL.stream().mapToLong(pool -> isOldGeneration(pool) ? pool.getUsage().getUsed() : collected(pool))
      .sum();
  }

  @Override
  public long survivedMajorCollection() {
    return Pools.ALL.stream().mapToLong(JvmHeapMeter::collected).sum();
  }

  @Override
  public long pausedMillis() {
    return Pools.PAUSING.stream().mapToLong(collector -> Math.max(0, collector.getCollectionTime())).sum();
  }

  private static boolean isOldGeneration(MemoryPoolMXBean pool) {
    return pool.getName().contains("Old") || pool.getName().contains("Tenured");
  }

  private static long collected(MemoryPoolMXBean pool) {
    MemoryUsage afterCollection = pool.getCollectionUsage();
    return afterCollection == null ? 0 : Math.min(afterCollection.getUsed(), pool.getUsage().getUsed());
  }
}
