package io.rafty.vertx.benchmarks.contenders;

import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * One agent of a member of Aeron. While a member starts or stops, its agents wait for each other, so each needs its own
 * thread. In between, one thread runs all of them.
 */
final class AeronAgent {

  /** An agent that always has work must not keep the thread. */
  private static final int MAX_TURNS = 16;

  private final AgentInvoker invoker;
  private volatile boolean apart;
  private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

  /** Starts its own thread. */
  AeronAgent(AgentInvoker invoker) {
    this.invoker = invoker;
    startThread();
  }

  void startThread() {
    apart = true;
    IdleStrategy idle = new SleepingMillisIdleStrategy(1);
    ended = CompletableFuture.runAsync(() -> {
      while (apart) {
        idle.idle(invoker.invoke());
      }
    }, work -> new Thread(work, invoker.agent().roleName()).start());
  }

  /** Afterwards the caller may run the agent, or close it. */
  void endThread() {
    apart = false;
    ended.join();
  }

  /** Turns until there is nothing to do; returns 0 if there never was. */
  int drain() {
    int turns = 0;
    while (turns < MAX_TURNS && invoker.invoke() > 0) {
      turns++;
    }
    return turns;
  }
}
