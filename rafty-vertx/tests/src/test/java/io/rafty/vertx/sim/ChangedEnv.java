package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.function.Function;

/** The production code, in an environment in which some methods are replaced. */
public interface ChangedEnv extends Nodes, Plant {

  /** Returns the environment with the named methods replaced. Each replacement receives the arguments of the call. */
  static Env with(Env env, Map<String, Function<Object[], Object>> methods) {
    return (Env) Proxy.newProxyInstance(Env.class.getClassLoader(), new Class<?>[] {Env.class}, (it, method, given) -> {
      Function<Object[], Object> replacement = methods.get(method.getName());
      try {
        return replacement != null ? replacement.apply(given) : method.invoke(env, given);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    });
  }

  @Override
  default Nodes nodes() {
    return this;
  }

  @Override
  default Log log(Disk disk, int segmentBytes) {
    return PLAIN.log(disk, segmentBytes);
  }

  @Override
  default StateMachine shared() {
    return PLAIN.shared();
  }

  @Override
  default Sharing sharing(Env env, RaftNode node, SharedDataOptions options) {
    return PLAIN.sharing(env, node, options);
  }

  @Override
  default SnapshotStore snapshots(Disk disk) {
    return PLAIN.snapshots(disk);
  }
}
