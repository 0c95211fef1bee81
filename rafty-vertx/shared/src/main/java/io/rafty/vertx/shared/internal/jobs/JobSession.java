package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.locks.Locks;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The access of a server's jobs to one history of shared data. It is separate from the access of the {@code
 * RaftSharedData}, which releases all of its locks as soon as it is closed. Used on the context of the jobs.
 */
public final class JobSession {

  /** {@code records} is separate from {@code access}, so that each job needs only one of the watches of either. */
  record Connection(StateAccess access, StateAccess records, Locks locks) {
  }

  private final Env env;
  private final Supplier<ReplicatedMachine> machine;
  private final SharedDataOptions options;
  private final int renewals;
  /** Null until the first job, so that a server without jobs has no timer for them. */
  private @Nullable Connection connection;
  private boolean closed;

  /** With {@code acrossNodes}, leases are renewed more often, as for {@code RaftSharedData.acrossNodes}. */
  public JobSession(Env env, Supplier<ReplicatedMachine> machine, SharedDataOptions options, boolean acrossNodes) {
    this.env = env;
    this.machine = machine;
    this.options = options;
    this.renewals = acrossNodes ? LeaseKeeper.FREQUENT_RENEWALS : LeaseKeeper.RENEWALS;
  }

  /** Each job has a lease of its own, so that its lock can expire while the other locks of the server are kept. */
  JobClaims open(JobDefinition job) {
    Connection open = connect();
    LeaseKeeper lease =
      LeaseKeeper.lettingExpire(open.access(), options.getLeaseMillis(), options.getMaxClockDrift(), renewals);
    return new JobClaims(this, open, lease, job);
  }

  StoredJob stored(String name) {
    return new StoredJob(connect().records(), name);
  }

  long leaseMillis() {
    return options.getLeaseMillis();
  }

  private Connection connect() {
    if (closed) {
      throw StateAccess.closedFailure();
    }
    if (connection == null) {
      StateAccess access = new StateAccess(env, machine, options);
      connection = new Connection(access, new StateAccess(env, machine, options), new Locks(access, options, renewals));
      connection.locks().watchCopy();
    }
    return connection;
  }

  /**
   * Closes the session. Runs in progress lose their locks, which stay taken in the cluster until their leases expire.
   */
  public void close() {
    closed = true;
    if (connection != null) {
      connection.access().close();
      connection.records().close();
      connection.locks().abandon();
    }
  }
}
