package io.rafty.vertx.testkit;

import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The environment of a rehearsal's server. Its clock also counts the real time that the application's code takes, so
 * that the sizes of a migration's steps and the time limit for handlers are those of a real server. The cluster time
 * does not count that time.
 */
final class RehearsalEnv extends AutoAdvancingEnv {

  private final StateMachineTestEnvironment host;
  private final RehearsedServer server;

  RehearsalEnv(Simulation simulation, RehearsedServer server, String id, RandomGenerator random) {
    super(simulation, id, random);
    this.host = simulation.host();
    this.server = server;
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

  /** Logs warnings as a real server does, because conditions refer to the log. */
  @Override
  public void log(Level level, String line, Optional<Throwable> cause) {
    if (level == Level.WARNING) {
      cause.ifPresent(server::logged);
      host.real().log(level, line, cause);
    }
  }
}
