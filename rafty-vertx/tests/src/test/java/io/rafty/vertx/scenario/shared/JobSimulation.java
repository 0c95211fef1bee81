package io.rafty.vertx.scenario.shared;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.shared.JobStarter;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SimulatedSharedData;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.sim.Chaos;
import io.rafty.vertx.sim.ClaimLog;
import io.rafty.vertx.sim.ClaimLog.Claim;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimJobs;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * One seed of periodic jobs on five servers, with deployments. Unless the run is calm, it also has all faults of
 * {@link Chaos}, and some responses to claims arrive after the lease has ended. Besides the rules of {@link SimJobs},
 * this class checks the claims in the log, and the commands that servers send.
 */
final class JobSimulation {

  static final String NO_RELEASE = "a lock is not released during its run";
  static final String OWN_CLAIM = "each run has its own claim";
  static final String LATE_CLAIM = "job: a claim succeeds after the end of its lease";

  private static final long STALL_MILLIS = SimJobs.LEASE_MILLIS + 100;
  private static final long EVENTFUL_MILLIS = 60_000;

  /** What a process has deployed. */
  private record Deployment(SimEnv env, RaftSharedData shared, List<SimJobs.Participant> jobs) {
  }

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final RandomGenerator stalls;
  private final JobCluster servers;
  private final boolean calm;
  /** Only some seeds stall responses, because runs with stalls reach fewer overlaps. */
  private final boolean stalling;
  private final UnaryOperator<Command> bug;
  private final SimJobs jobs;
  private final Map<String, Deployment> deployments = new HashMap<>();
  private final List<Violation> violations = new ArrayList<>();
  private final ClaimLog claims = new ClaimLog();
  /** For each fencing token, the lock request with which it has claimed a period. */
  private final Map<Long, ClaimId> requests = new HashMap<>();
  /** For each fencing token, when its claim was first sent. */
  private final Map<Long, Long> claimsSentAt = new HashMap<>();

  /** {@code bug} may replace the commands that the jobs send. */
  JobSimulation(long seed, boolean calm, UnaryOperator<Command> bug) {
    this.cluster = SimCluster.of(seed).machines(claims::newMachine);
    this.random = cluster.world().split("deployments");
    this.stalls = cluster.world().split("stalled responses");
    this.servers = new JobCluster(cluster, random);
    this.calm = calm;
    this.stalling = !calm && seed % 4 == 1;
    this.bug = bug;
    this.jobs = new SimJobs(cluster.world(), cluster.coverage(), calm, violations::add);
    if (!calm) {
      // a run without a claim is reported as such
      jobs.allowLateStarts(token -> claimsSentAt.getOrDefault(token, 0L));
    }
    servers.start(this::deploy);
  }

  /** Runs the simulation, and throws the first {@link Violation}, if any. */
  Coverage run() {
    servers.repeatUntil(EVENTFUL_MILLIS, calm, () -> {
      cluster.run(random.nextInt(1, 4_000));
      redeploy(servers.anyVoter());
      check();
    });
    long end = cluster.world().millis();
    for (int seconds = 0; !jobs.allRanTwiceSince(end); seconds++) {
      if (seconds > 120) {
        throw new Violation("jobs go on", "not all jobs run again after the faults");
      }
      cluster.run(1_000);
    }
    jobs.checkCounters();
    check();
    return cluster.coverage();
  }

  private void deploy(SimServer server) {
    SimEnv env = server.env();
    RaftSharedData shared = SimulatedSharedData.create(env, observed(server.node(), new Responses(env)),
      servers.sharedDataOptions());
    BooleanSupplier alive = () -> server.running() && env.equals(server.env());
    deployments.put(server.id(),
      new Deployment(env, shared, jobs.start(env, alive, job -> JobStarter.start(shared, job))));
  }

  /** Closes the jobs or their shared data, and starts them again at once; or restarts the whole server. */
  private void redeploy(SimServer server) {
    Deployment old = deployments.get(server.id());
    if (!server.running() || server.witness() || !old.env().equals(server.env()) || old.env().paused()) {
      return;
    }
    int way = random.nextInt(3);
    if (way == 0 && server.state().running()) {
      server.stop().onComplete(stopped -> cluster.world().after(100_000, () -> {
        if (calm && !server.running()) {
          server.start();
        }
      }));
      return;
    }
    old.env().run(() -> {
      close(old, way == 1);
      // An application may close a job, its shared data and its verticle in any order, and more than once.
      if (random.nextBoolean()) {
        old.env().schedule(random.nextInt((int) SimJobs.LEASE_MILLIS), () -> close(old, random.nextBoolean()));
      }
      deploy(server);
    });
  }

  private static void close(Deployment old, boolean onlyJobs) {
    if (onlyJobs) {
      old.jobs().forEach(SimJobs.Participant::close);
    } else {
      old.shared().close();
      old.jobs().forEach(job -> job.wasClosed(SimJobs.LEASE_MILLIS));
    }
  }

  private RaftNode observed(RaftNode node, Responses responses) {
    Map<String, ClaimId> latestRequests = new HashMap<>();
    return (RaftNode) Proxy.newProxyInstance(RaftNode.class.getClassLoader(), new Class<?>[] {RaftNode.class},
      (proxy, method, arguments) -> {
        if (!method.getName().equals("request")) {
          return method.invoke(node, arguments);
        }
        Command command = bug.apply(ClaimLog.withoutLimits((Buffer) arguments[0]));
        sending(command, latestRequests);
        return responses.to(command, node.request(command.encode()));
      });
  }

  private void sending(Command command, Map<String, ClaimId> latestRequests) {
    if (command instanceof Command.Acquire acquire) {
      latestRequests.put(acquire.claim().name(), acquire.claim());
    } else if (command instanceof Command.Put put && ClaimLog.isClaim(put)) {
      requests.putIfAbsent(ClaimLog.token(put), latestRequests.get(put.map()));
      claimsSentAt.putIfAbsent(ClaimLog.token(put), cluster.world().millis());
    }
    requests.forEach((token, request) -> {
      boolean releases =
        command.equals(new Command.Release(request)) || command.equals(new Command.End(request.lease()));
      if (releases && jobs.isRunning(token)) {
        violations.add(new Violation(NO_RELEASE, command + " is sent during the run with token " + token));
      }
    });
  }

  private void check() {
    for (SimJobs.Kind kind : SimJobs.KINDS) {
      List<Claim> own = claims.of(kind.name());
      for (int next = 1; next < own.size(); next++) {
        if (own.get(next).clusterMillis() - own.get(next - 1).clusterMillis() < kind.periodMillis()) {
          throw new Violation(SimJobs.ONE_PERIOD_APART, own.get(next) + " follows " + own.get(next - 1));
        }
      }
      if (!own.stream().map(Claim::token).toList().containsAll(jobs.tokens(kind))) {
        throw new Violation(OWN_CLAIM, "the runs " + jobs.tokens(kind) + " have the claims " + own);
      }
    }
    if (!violations.isEmpty()) {
      throw violations.get(0);
    }
  }

  /**
   * Delivers the responses of one deployment. After some claims, it holds back all responses for longer than a lease.
   * That includes the renewals, so the server learns of its claim when it has lost its lock.
   */
  private final class Responses {

    private final SimEnv env;
    private Future<Void> stallEnded = Future.succeededFuture();

    private Responses(SimEnv env) {
      this.env = env;
    }

    private Future<Buffer> to(Command command, Future<Buffer> response) {
      if (stalling && command instanceof Command.Put && stallEnded.isComplete() && stalls.nextInt(8) == 0) {
        stallEnded = Future.future(ended -> env.schedule(STALL_MILLIS, ended::complete));
        stallEnded.compose(ended -> response).map(SharedReply::decode).onSuccess(reply -> {
          if (reply.status() == SharedReply.Status.OK) {
            cluster.coverage().count(LATE_CLAIM);
          }
        });
      }
      return stallEnded.isComplete() ? response : stallEnded.compose(ended -> response);
    }
  }
}
