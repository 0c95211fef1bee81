package io.rafty.vertx.sim;

import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.testkit.internal.SimEnv;
import java.util.random.RandomGenerator;

/** One process of a server that shares data, with what its clients have in common. */
final class SharedProcess {

  private final SimCluster cluster;
  private final SimServer server;
  private final SimEnv env;
  private final RandomGenerator random;
  private final Sharing shared;
  private final String name;
  private boolean stopping;
  private int names;

  SharedProcess(SimCluster cluster, SimServer server, SharedDataOptions options) {
    this.cluster = cluster;
    this.server = server;
    this.env = server.env();
    this.name = server.id() + " in life " + server.lives();
    this.random = cluster.world().split("client " + name);
    this.shared = sharing(options);
  }

  /** Another access to the same data. */
  Sharing sharing(SharedDataOptions options) {
    return cluster.plant().nodes().sharing(env, server.node(), options);
  }

  String name() {
    return name;
  }

  Sharing shared() {
    return shared;
  }

  SimServer server() {
    return server;
  }

  /** A new unique name. */
  String unique() {
    names++;
    return name + " #" + names;
  }

  boolean alive() {
    return server.running() && server.env() == env;
  }

  /** True if the process is running and not paused. */
  boolean canRun() {
    return alive() && !env.paused();
  }

  int draw(int bound) {
    return random.nextInt(bound);
  }

  /** Virtual time in microseconds. */
  long now() {
    return cluster.world().micros();
  }

  void count(String what) {
    cluster.coverage().count(what);
  }

  /** Lets no client start another operation. */
  void stopLoops() {
    stopping = true;
  }

  boolean isStopping() {
    return stopping;
  }

  /** Runs one operation of a client after a random time. The operation calls this again when it has completed. */
  void loop(Runnable work) {
    if (!stopping) {
      afterUpTo(600, work);
    }
  }

  void afterUpTo(int millis, Runnable work) {
    env.schedule(1 + random.nextInt(millis), work);
  }

  /** Runs a check. Without this, a Future without a context would swallow the violation that its listener throws. */
  void observe(Runnable observation) {
    cluster.judges().observe(server, observation);
  }

  void violated(String invariant, String what) {
    observe(() -> {
      throw new Violation(invariant, what);
    });
  }
}
