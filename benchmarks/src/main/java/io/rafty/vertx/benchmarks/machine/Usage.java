package io.rafty.vertx.benchmarks.machine;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Processor time in nanoseconds and allocated bytes, so far or between two moments.
 *
 * @param nanos     on the clock
 * @param thread    the calling thread
 * @param process   this process, collections and compilations included
 * @param servers   the processes of the servers, if they have their own
 * @param machine   everything, with the time that a hypervisor has taken away; NaN unless the system is Linux
 * @param allocated by each living thread of this process
 */
public record Usage(long nanos, long thread, long process, long servers, double machine, Map<Long, Long> allocated) {

  private static final OperatingSystemMXBean SYSTEM =
    (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final double NANOS_PER_TICK = 1e7;

  public static Usage now(List<Long> servers) {
    long[] ids = THREADS.getAllThreadIds();
    long[] bytes = THREADS.getThreadAllocatedBytes(ids);
    Map<Long, Long> allocated = new HashMap<>();
    for (int i = 0; i < ids.length; i++) {
      allocated.put(ids[i], bytes[i]);
    }
    long theirs = servers.stream().flatMap(pid -> ProcessHandle.of(pid).stream())
      .flatMap(server -> server.info().totalCpuDuration().stream()).mapToLong(Duration::toNanos).sum();
    long now = System.nanoTime();
    return new Usage(now, THREADS.getCurrentThreadCpuTime(), SYSTEM.getProcessCpuTime(), theirs, notIdle(now),
      allocated);
  }

  /** Waits, and returns what was used meanwhile. */
  public static Usage during(long millis, List<Long> servers) throws InterruptedException {
    Usage before = now(servers);
    new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
    return now(servers).since(before);
  }

  /** Linux measures idle time exactly, but only samples busy time. */
  private static double notIdle(long now) {
    try {
      List<String> lines = Files.readAllLines(Path.of("/proc/stat"));
      double cores = lines.stream().filter(line -> line.startsWith("cpu")).count() - 1;
      String[] ticks = lines.get(0).split(" +");
      return cores * now - NANOS_PER_TICK * (Long.parseLong(ticks[4]) + Long.parseLong(ticks[5]));
    } catch (IOException e) {
      return Double.NaN;
    }
  }

  /** The resident memory of a process, shared pages included; NaN unless the system is Linux. */
  public static double residentMib(long pid) {
    try (Stream<String> lines = Files.lines(Path.of("/proc/" + pid + "/status"))) {
      return lines.filter(line -> line.startsWith("VmRSS:"))
        .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", ""))).findFirst().orElse(Double.NaN) / 1_024;
    } catch (IOException e) {
      return Double.NaN;
    }
  }

  /** Runs a full garbage collection, and returns the heap that remains in use. */
  public static double retainedHeapMib() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / (double) (1 << 20);
  }

  /** The processor time of the JIT compilers; NaN unless the system is Linux. The JVM's own figure includes waits. */
  public static double compilerSeconds() {
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      return threads.mapToLong(Usage::compilerTicks).sum() * NANOS_PER_TICK / 1e9;
    } catch (IOException e) {
      return Double.NaN;
    }
  }

  private static long compilerTicks(Path thread) {
    try {
      String stat = Files.readString(thread.resolve("stat"));
      String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      return stat.contains(" CompilerThre") ? Long.parseLong(afterName[11]) + Long.parseLong(afterName[12]) : 0;
    } catch (IOException ended) {
      return 0;
    }
  }

  public Usage since(Usage before) {
    Map<Long, Long> more = new HashMap<>(allocated);
    more.replaceAll((id, bytes) -> Math.max(0, bytes - before.allocated.getOrDefault(id, 0L)));
    return new Usage(nanos - before.nanos, thread - before.thread, process - before.process, servers - before.servers,
      machine - before.machine, more);
  }

  public double allocatedBytes() {
    return allocated.values().stream().mapToLong(Long::longValue).sum();
  }

  public double percentOfCore(double used) {
    return 100 * used / nanos;
  }

  /** What neither this process nor the servers have used, in percent of a core. */
  public double otherLoad() {
    return percentOfCore(Math.max(0, machine - process - servers));
  }
}
