package io.rafty.vertx.sim;

import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.internal.state.SharedReference;
import java.util.ArrayList;
import java.util.List;

/** Clients of the shared data, several in each process. */
final class SharedClients {

  static final int TICK_MILLIS = 100;

  private final SimCluster cluster;
  private final SharedDataOptions options;
  private final SharedHolders holders;
  private final SharedMaps maps;
  private final SharedCounters counters = new SharedCounters();
  private final SharedLimits limits = new SharedLimits();
  private final SharedServices services;
  private final List<SharedProcess> processes = new ArrayList<>();
  private boolean compared = true;
  private boolean stopped;

  SharedClients(SimCluster cluster, SharedReference reference, Mix mix) {
    this.cluster = cluster;
    this.options = new SharedDataOptions().setLeaseMillis(2_000).setMaxClockDrift(mix.clockBound())
      .setTickMillis(TICK_MILLIS);
    this.holders = new SharedHolders(cluster);
    this.maps = new SharedMaps(reference, mix.drift(), () -> compared);
    this.services = new SharedServices(cluster, reference, () -> compared);
  }

  void withoutReference() {
    compared = false;
  }

  SharedMaps maps() {
    return maps;
  }

  SharedCounters counters() {
    return counters;
  }

  SharedServices services() {
    return services;
  }

  /** Starts no new operations, and releases everything held; two service registrations stay open. */
  void stop() {
    stopped = true;
    processes.forEach(SharedProcess::stopLoops);
    services.close(2);
  }

  /** Checks that the results of all clients so far are consistent. */
  void check() {
    maps.check();
    counters.check();
  }

  /** True if nothing is held any more, and all open registrations are listed. */
  boolean idle() {
    return holders.idle() && services.allListed();
  }

  /** The clients on a running server. */
  SharedProcess at(SimServer server) {
    return processes.stream().filter(process -> process.server() == server && process.alive()).findFirst()
      .orElseThrow();
  }

  /** Starts the clients of a new process. */
  void starting(SimServer server) {
    if (server.witness()) {
      return;
    }
    SharedProcess process = new SharedProcess(cluster, server, options);
    processes.add(process);
    if (stopped) {
      process.stopLoops();
    }
    holders.begin(process);
    counters.begin(process);
    maps.begin(process);
    services.begin(process);
    limits.begin(process);
  }
}
