package io.rafty.vertx.node.loop;

import io.vertx.core.Future;

/** The periodic jobs that run on a node. They are implemented in another module, which the node does not know. */
public interface HostedJobs {

  /** Begins no more runs, and completes when the runs in progress have ended or their time is over. */
  Future<Void> finish();
}
