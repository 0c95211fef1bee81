package io.rafty.vertx.sim.transport;

import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.ext.web.Router;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A process on a {@link Host}: one event loop, with a Vert.x instance, a router on its port, and open sockets. */
public final class SimProcess extends SimEnv {

  private final Host host;
  private final Meter meter;
  private final SimVertx vertx;
  private final Routes routes;
  private final Set<Socket> sockets = new LinkedHashSet<>();
  private Optional<Host> caller = Optional.empty();
  private boolean callerIsCertain;
  private boolean ended;

  SimProcess(Host host, World world, RandomGenerator random, SimClock clock, Runnable afterTask) {
    super(world, random, clock, afterTask);
    this.host = host;
    this.meter = host.meter();
    this.vertx = new SimVertx(this);
    this.routes = new Routes();
  }

  /** The process's Vert.x instance, which has timers, one context, and an HTTP client. */
  public Vertx vertx() {
    return vertx.facade();
  }

  /** The router on the process's port, which knows only exact paths. */
  public Router router() {
    return routes.facade();
  }

  /** The host whose request is being read. */
  public Host caller() {
    return caller.orElseThrow();
  }

  /** True once the process was killed, or has lost power. */
  public boolean hasEnded() {
    return ended;
  }

  Host host() {
    return host;
  }

  Routes routes() {
    return routes;
  }

  List<Socket> sockets() {
    return List.copyOf(sockets);
  }

  void opened(Socket socket) {
    sockets.add(socket);
  }

  void closed(Socket socket) {
    sockets.remove(socket);
  }

  /** Runs the handler of data that has arrived from a host. */
  void readFrom(Host sender, Runnable handler) {
    caller = Optional.of(sender);
    callerIsCertain = true;
    handle(handler);
    callerIsCertain = false;
  }

  /**
   * Notes the host whose request is about to be read. A server that had stopped reading reveals that host by asking
   * whether it can write to it, just before it resumes reading.
   */
  void turnsTo(Host sender) {
    caller = callerIsCertain ? caller : Optional.of(sender);
  }

  /** Calls production code from simulator code. */
  void handle(Runnable handler) {
    boolean before = meter.production(true);
    try {
      handler.run();
    } finally {
      meter.production(before);
    }
  }

  /** Runs code of the simulator on the event loop, after the tasks that wait. */
  void later(Runnable task) {
    super.execute(() -> {
      boolean before = meter.production(false);
      try {
        task.run();
      } finally {
        meter.production(before);
      }
    });
  }

  @Override
  public void execute(Runnable task) {
    boolean before = meter.production(false);
    super.execute(task);
    meter.production(before);
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    boolean before = meter.production(false);
    Timer timer = super.schedule(delayMillis, task);
    meter.production(before);
    return timer;
  }

  @Override
  public void run(Runnable task) {
    super.run(() -> {
      ContextInternal before = EventLoopThread.enter(vertx.context());
      try {
        meter.turn();
        handle(task);
      } finally {
        EventLoopThread.enter(before);
      }
    });
  }

  /** Ends the process. Its sockets are closed if the kernel keeps running. */
  void end(boolean kernelLives) {
    ended = true;
    die();
    sockets().forEach(socket -> socket.abandon(kernelLives));
  }
}
