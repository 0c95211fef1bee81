package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.JobControl;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.internal.access.NodeStopHook;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * The periodic jobs of a {@code RaftSharedData}, with their one session. They may outlive the context of the {@code
 * RaftSharedData}, so that a run can end in order while the node still runs. May be used from any thread.
 */
public final class NodeJobs {

  private final Env env;
  private final JobSession session;
  private final Jobs jobs;
  private final long leaseMillis;
  private final NodeStopHook stopHook = new NodeStopHook();

  /** With {@code acrossNodes}, the machine may pass from one node to the next, and the jobs belong to none of them. */
  public NodeJobs(Env home, Supplier<ReplicatedMachine> machine, SharedDataOptions options, boolean acrossNodes) {
    JobMonitor monitor = acrossNodes ? JobMonitor.logging(home) : JobMonitor.of(machine.get().node(), home);
    this.env = monitor.env();
    this.leaseMillis = options.getLeaseMillis();
    this.session = new JobSession(env, machine, options, acrossNodes);
    this.jobs = new Jobs(monitor, acrossNodes ? "" : machine.get().name(), this::session, leaseMillis);
    if (!acrossNodes) {
      env.execute(() -> {
        monitor.offerToOperators(machine.get().name(), new StateAccess(env, machine, options));
        stopHook.begin(env, machine.get().node(), this::end);
      }, Future.succeededFuture());
    }
  }

  private Future<JobSession> session() {
    return Future.succeededFuture(session);
  }

  public PeriodicJob start(JobDefinition job) {
    return jobs.start(job);
  }

  public JobControl control(String name) {
    return jobs.control(name, this::session);
  }

  /** Closes all jobs as {@link PeriodicJob#close()} does. Never fails. */
  public Future<Void> close() {
    jobs.refuseNewJobs();
    return env.call(() -> jobs.close(leaseMillis).andThen(over -> end())).otherwiseEmpty();
  }

  /** The hook stays until now, because the node may stop while a closed job is finishing its run. */
  private void end() {
    stopHook.cancel();
    jobs.abandon();
    session.close();
  }
}
