package io.rafty.vertx.testkit;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.internal.loop.ConsumerRun;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * Calls the application's event consumers, and passes the requests that they send to their cluster to the simulation.
 * Simulated time is paused during a run of calls, so the simulation resumes at the consumer's first request. It then
 * polls every millisecond for further requests and for the end of the call. That call is the last one of its run,
 * because later calls would race with the simulation.
 */
final class EventConsumerRunner {

  private static final int POLL_MICROS = 1000;

  /** A pending run. The promise completes when the run has ended or has sent a request. */
  private record OpenRun(ConsumerRun run, Promise<Void> paused) {
  }

  private final Simulation simulation;
  private final Queue<Runnable> requests = new ConcurrentLinkedQueue<>();
  private final Queue<OpenRun> open = new ConcurrentLinkedQueue<>();

  EventConsumerRunner(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Queues a task for the simulation if a consumer may be the caller. May be called from any thread. */
  boolean offer(Runnable request) {
    if (open.isEmpty() || Vertx.currentContext() == null) {
      return false;
    }
    requests.add(request);
    open.forEach(each -> each.run.stop());
    open.forEach(each -> each.paused.tryComplete());
    return true;
  }

  /** Calls a consumer. The result completes on the simulated thread of its server. */
  Future<Void> call(StateMachineUnderTest machine, SimEnv env, String what, ConsumerRun run,
                    Function<StateMachine, Future<?>> consumer) {
    Promise<Void> paused = Promise.promise();
    Promise<Void> ended = Promise.promise();
    run.neverHoldThread();
    OpenRun opened = new OpenRun(run, paused);
    open.add(opened);
    ended.future().onComplete(end -> paused.tryComplete());
    simulation.watching(() -> machine.attempt(what, run::event, own -> {
      Future.succeededFuture().compose(now -> consumer.apply(own).<Void>mapEmpty()).onComplete(ended);
      return paused.future();
    }));
    Promise<Void> result = Promise.promise();
    poll(machine, env, ended.future(), result);
    return result.future().andThen(end -> open.remove(opened));
  }

  private void poll(StateMachineUnderTest machine, SimEnv env, Future<Void> ended, Promise<Void> result) {
    simulation.world().after(POLL_MICROS, () -> env.run(() -> {
      // run the handlers that are queued on the real event loop first, so that a seed always gives the same run
      simulation.watching(() -> machine.get("a consumer", own -> true));
      while (!requests.isEmpty()) {
        requests.remove().run();
      }
      if (ended.isComplete()) {
        result.handle(ended);
      } else {
        poll(machine, env, ended, result);
      }
    }));
  }
}
