package io.rafty.vertx.scenario;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each simulated server a heap. Servers with the same id in different clusters share one heap, as the groups of a
 * server do.
 */
public final class SimulatedHeaps implements Plant {

  private final Map<String, HeapUsage> heaps = new HashMap<>();

  /** Gives a server a new, empty heap for its next start. */
  public void reset(String server, long bytes) {
    reset(server, bytes, HeapMeter.NONE);
  }

  public void reset(String server, long bytes, HeapMeter meter) {
    heaps.put(server, new HeapUsage(bytes, meter));
  }

  public HeapUsage of(String server) {
    return heaps.get(server);
  }

  @Override
  public Nodes nodes() {
    return proxy(Nodes.class, (self, method, arguments) -> {
      if (method.getName().equals("node")) {
        arguments[0] = withHeap((Env) arguments[0], of(((RaftOptions) arguments[1]).getNodeId()));
      }
      return call(Nodes.PLAIN, method, arguments);
    });
  }

  private static Env withHeap(Env env, HeapUsage heap) {
    return proxy(Env.class,
      (self, method, arguments) -> method.getName().equals("heapUsage") ? heap : call(env, method, arguments));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }
}
