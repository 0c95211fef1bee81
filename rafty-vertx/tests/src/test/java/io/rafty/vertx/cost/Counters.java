package io.rafty.vertx.cost;

import com.sun.management.ThreadMXBean;
import io.rafty.vertx.http.FrameCounter;
import io.rafty.vertx.sim.transport.Meter;
import io.vertx.core.buffer.Buffer;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Counts what the production code of a simulation does. What the simulator allocates is left out. */
final class Counters implements Meter {

  static final List<String> NAMES = List.of("bytes", "turns", "messages", "writes", "syncs");

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private boolean production;
  private long allocatedAtSwitch;
  private long bytes;
  private long turns;
  private long messages;
  private long writes;
  private long syncs;

  @Override
  public boolean production(boolean runs) {
    boolean before = production;
    if (runs != before) {
      long allocated = THREADS.getCurrentThreadAllocatedBytes();
      bytes += before ? allocated - allocatedAtSwitch : 0;
      allocatedAtSwitch = allocated;
      production = runs;
    }
    return before;
  }

  @Override
  public void turn() {
    turns++;
  }

  @Override
  public void connects() {
    messages++;
  }

  @Override
  public Consumer<Buffer> writes() {
    FrameCounter frames = new FrameCounter();
    return written -> {
      writes++;
      messages += frames.endingIn(written);
    };
  }

  void synced() {
    syncs++;
  }

  /** Runs the work, and returns its cost, divided by so many commands or seconds. */
  Cost of(String what, long units, Runnable work) {
    bytes = 0;
    turns = 0;
    messages = 0;
    writes = 0;
    syncs = 0;
    work.run();
    return new Cost(what, NAMES, LongStream.of(bytes, turns, messages, writes, syncs)
      .mapToObj(count -> (double) count / units).toList());
  }
}
