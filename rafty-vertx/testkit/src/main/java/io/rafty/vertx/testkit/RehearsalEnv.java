package io.rafty.vertx.testkit;

import io.rafty.vertx.options.HeapMeter;
import io.rafty.vertx.options.HeapUsage;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a rehearsal's server. Its clock also counts the real time that the application's code takes, so
 * that the sizes of a migration's steps and the time limit for handlers are those of a real server. The cluster time
 * does not count that time.
 */
final class RehearsalEnv extends AutoAdvancingEnv {

  private final StateMachineTestEnvironment host;
  private final HeapUsage heapUsage;
  private @Nullable Throwable lastException;

  RehearsalEnv(Simulation simulation, String id, RandomGenerator random) {
    super(simulation, id, random);
    this.host = simulation.host();
    this.heapUsage = new HeapUsage(host.options().getHeapBytes(), HeapMeter.NONE);
  }

  @Override
  public long now() {
    return super.now() + host.millisInCalls();
  }

  @Override
  public long nanos() {
    return super.nanos() + host.millisInCalls() * 1_000_000;
  }

  @Override
  public long skipped() {
    return super.skipped() - host.millisInCalls();
  }

  @Override
  public HeapUsage heapUsage() {
    return heapUsage;
  }

  /** Logs warnings as a real server does, because conditions refer to the log. */
  @Override
  public void log(Level level, String line, Optional<Throwable> cause) {
    if (level == Level.WARNING) {
      lastException = cause.orElse(lastException);
      host.real().log(level, line, cause);
    }
  }

  /** The exception that the server has logged last. */
  Optional<Throwable> lastException() {
    return Optional.ofNullable(lastException);
  }
}
