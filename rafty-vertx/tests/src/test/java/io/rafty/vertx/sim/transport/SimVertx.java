package io.rafty.vertx.sim.transport;

import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientBuilder;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.resolver.NameResolver;
import java.util.HashMap;
import java.util.Map;

/** The Vert.x instance of a process, behind a {@link Facade}. */
final class SimVertx {

  /** The transport only reads the options of this resolver. It looks up no name, since all hosts are IP addresses. */
  private static final NameResolver RESOLVER = borrowResolver();

  private final SimProcess process;
  private final Meter meter;
  private final Vertx facade;
  private final ContextInternal context;
  private final Map<Long, Env.Timer> timers = new HashMap<>();
  private long lastTimer;

  SimVertx(SimProcess process) {
    this.process = process;
    this.meter = process.host().meter();
    this.facade = Facade.of(VertxInternal.class, this, meter);
    this.context = Facade.of(ContextInternal.class, new OneContext(), meter);
  }

  private static NameResolver borrowResolver() {
    VertxInternal real = (VertxInternal) Vertx.vertx();
    NameResolver resolver = real.nameResolver();
    real.close();
    return resolver;
  }

  Vertx facade() {
    return facade;
  }

  ContextInternal context() {
    return context;
  }

  public Context getOrCreateContext() {
    return context;
  }

  public NameResolver nameResolver() {
    return RESOLVER;
  }

  public long setTimer(long delay, Handler<Long> handler) {
    long id = lastTimer++;
    timers.put(id, process.schedule(checked(delay), () -> {
      timers.remove(id);
      handler.handle(id);
    }));
    return id;
  }

  public long setPeriodic(long delay, Handler<Long> handler) {
    long id = lastTimer++;
    repeat(id, checked(delay), handler);
    return id;
  }

  private void repeat(long id, long delay, Handler<Long> handler) {
    timers.put(id, process.schedule(delay, () -> {
      repeat(id, delay, handler);
      handler.handle(id);
    }));
  }

  private static long checked(long delay) {
    if (delay < 1) {
      throw EventLoopThread.fail(new IllegalArgumentException("Vert.x refuses a timer of " + delay + " ms"));
    }
    return delay;
  }

  public boolean cancelTimer(long id) {
    Env.Timer timer = timers.remove(id);
    if (timer != null) {
      timer.cancel();
    }
    return timer != null;
  }

  public HttpClientBuilder httpClientBuilder() {
    return Facade.of(HttpClientBuilder.class, new Client(), meter);
  }

  private final class OneContext {

    public Vertx owner() {
      return facade;
    }

    /** The simulation has no Netty thread to wake. */
    public Object nettyEventLoop() {
      return null;
    }

    public Object unwrap() {
      return facade.getOrCreateContext();
    }

    public void dispatch(Object event, Handler<Object> handler) {
      boolean before = meter.production(true);
      try {
        handler.handle(event);
      } finally {
        meter.production(before);
      }
    }

    public void runOnContext(Handler<Void> task) {
      process.execute(() -> task.handle(null));
    }
  }

  /** The HTTP client, and its builder. */
  private final class Client {

    public void with(Object options) {
    }

    public void withConnectHandler(Object handler) {
    }

    public HttpClientAgent build() {
      return Facade.of(HttpClientAgent.class, this, meter);
    }

    public Future<HttpClientRequest> request(RequestOptions request) {
      return Handshake.connect(process, request);
    }
  }
}
