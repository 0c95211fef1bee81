package io.rafty.vertx.benchmarks.load;

/** A running cluster, as the source of the requests of each measurement. */
public interface Workload {

  /** The request for one measurement, which goes to the server that has the wanted role at this moment. */
  Request request(Work work) throws InterruptedException;

  /**
   * Checks the state of the cluster after a measurement.
   *
   * @throws IllegalStateException if the state is wrong
   */
  default void check() {
    // most state machines have no state
  }
}
