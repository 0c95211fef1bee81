package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.RaftNode;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/** The periodic jobs that run on a node. They are implemented in another module, which the node does not know. */
public interface HostedJobs {

  /** What an operator can do with a job. */
  enum Action { PAUSE, RESUME, RUN }

  /** Empty for a witness, and for a node without a {@code RaftSharedData}: neither can read the records of jobs. */
  static Optional<HostedJobs> of(RaftNode node) {
    return node instanceof LocalNode local ? local.hostedJobs() : Optional.empty();
  }

  /** Begins no more runs, and completes when the runs in progress have ended or their time is over. */
  Future<Void> finish();

  /** The jobs of the cluster, as {@code GET /periodic-jobs} shows them. May be called from any thread. */
  Future<JsonObject> list();

  /**
   * Changes a job in the whole cluster. May be called from any thread.
   *
   * @param machine needed only if several state machines have a job with this name
   * @return the job's {@code machine}, {@code name} and {@code startedHere}
   */
  Future<JsonObject> control(Action action, Optional<String> machine, String name);
}
