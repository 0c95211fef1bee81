package io.rafty.vertx.benchmarks.machine;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Processes that each want a whole core, until they are closed or this process ends. */
public record Neighbours(List<Process> processes) implements AutoCloseable {

  private static final int PROBE_MILLIS = 500;

  public static Neighbours start(int count) throws IOException {
    List<Process> processes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      processes.add(new ProcessBuilder("sh", "-c", "while kill -0 $PPID; do :; done").start());
    }
    return new Neighbours(processes);
  }

  /** What all other processes use during the next half second, in percent of a core. */
  public static double load() throws InterruptedException {
    return Usage.during(PROBE_MILLIS, List.of()).otherLoad();
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
