package io.rafty.vertx.benchmarks.load;

import java.io.IOException;
import java.util.List;

/** Measures steps on a running cluster. */
public interface Load {

  Sample measure(Step step) throws IOException, InterruptedException;

  /**
   * Sends the requests of a workload, and then checks its state.
   *
   * @param servers the ids of the servers' processes; empty if the servers run in this one
   */
  static Load of(Workload workload, List<Long> servers) {
    return step -> {
      Sample sample = step.measure(workload.request(step.work()), servers);
      workload.check();
      return sample;
    };
  }

  /** The same for servers in this process. Each request is closed after its step. */
  static Load closing(Workload workload) {
    return step -> {
      try (Request request = workload.request(step.work())) {
        Sample sample = step.measure(request, List.of());
        workload.check();
        return sample;
      }
    };
  }
}
