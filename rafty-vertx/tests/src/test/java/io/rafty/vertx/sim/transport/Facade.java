package io.rafty.vertx.sim.transport;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Implements a large interface with an object that has only the methods in use. The object's public methods are matched
 * by name and number of parameters. A void method stands for a fluent method. Calling a method that the object lacks
 * fails the simulation.
 */
public final class Facade implements InvocationHandler {

  private static final ClassValue<Map<Method, Method>> MATCHES = new ClassValue<>() {
    @Override
    protected Map<Method, Method> computeValue(Class<?> type) {
      return new ConcurrentHashMap<>();
    }
  };

  private final Object target;
  private final Meter meter;
  private final Map<Method, Method> matches;

  private Facade(Object target, Meter meter) {
    this.target = target;
    this.meter = meter;
    this.matches = MATCHES.get(target.getClass());
  }

  /**
   * Returns the object as an instance of the interface. The meter does not count the object's work as production code.
   */
  public static <T> T of(Class<T> type, Object target, Meter meter) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new Facade(target, meter)));
  }

  @Override
  public Object invoke(Object proxy, Method called, Object[] arguments) throws Throwable {
    if (called.getDeclaringClass() == Object.class) {
      return called.getName().equals("equals") ? proxy == arguments[0] : called.invoke(target, arguments);
    }
    boolean before = meter.production(false);
    try {
      Method own = matches.computeIfAbsent(called, this::match);
      Object result = own.invoke(target, arguments);
      return own.getReturnType() == void.class ? proxy : result;
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    } finally {
      meter.production(before);
    }
  }

  private Method match(Method called) {
    Method own = Stream.of(target.getClass().getDeclaredMethods())
      .filter(each -> Modifier.isPublic(each.getModifiers()) && each.getName().equals(called.getName())
        && each.getParameterCount() == called.getParameterCount())
      .findFirst().orElseThrow(() -> EventLoopThread.fail(new UnsupportedOperationException(called
        + " is not simulated: add it to " + target.getClass().getName())));
    own.setAccessible(true);
    return own;
  }
}
