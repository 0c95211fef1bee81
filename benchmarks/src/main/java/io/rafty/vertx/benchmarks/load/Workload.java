package io.rafty.vertx.benchmarks.load;

/** A running cluster, as the source of the requests of each measurement. */
public interface Workload {

  /** Returns the request for one measurement. The request goes to the server that currently has the wanted role. */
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
