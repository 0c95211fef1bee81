package io.rafty.vertx.examples.cluster;

import io.rafty.vertx.input.Settings;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/** Answers names on the event bus. */
final class Greeter extends VerticleBase {

  static final String ADDRESS = "greetings";

  private final String process = ProcessHandle.current().pid() + "@"
    + Settings.of(System.getenv()).exact("HOSTNAME").orElse("localhost");

  @Override
  public Future<?> start() {
    return vertx.eventBus().consumer(ADDRESS, name -> name.reply("Hello " + name.body() + ", from " + process))
      .completion();
  }
}
