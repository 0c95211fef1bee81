package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.Watch;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

/**
 * The verticle that requests a lock, registers a service or opens a watch, if there is one. All of these end with the
 * verticle. Otherwise, leases would be renewed for ever, and watches would call handlers of a verticle that is gone.
 *
 * @param env     the context of the caller; without one, that of the {@code RaftSharedData}
 * @param visitor true if that context is not the one of the {@code RaftSharedData}
 */
public record Caller(Env env, boolean visitor) {

  /** The current caller, before it enters the context of the {@code RaftSharedData}, which is {@code home}. */
  public static Caller current(Env home) {
    boolean visitor = Vertx.currentContext() != null && !home.inContext();
    return new Caller(visitor ? Env.ofCaller(Vertx.currentContext().owner()) : home, visitor);
  }

  /** A promise whose handlers run in the verticle: what they request in turn ends with it, too. */
  public <T> Promise<T> promise() {
    return env.promise();
  }

  /** Only for a visitor: the verticle of the {@code RaftSharedData} closes that, and everything ends. */
  public Env.Timer whenUndeployed(Runnable task) {
    return visitor ? env.whenOver(task) : () -> { };
  }

  /** Closes a watch when the verticle is undeployed. Called after the watch has begun. */
  public <W extends Watch> W closing(W watch) {
    Env.Timer undeployed = whenUndeployed(watch::close);
    watch.ended().onComplete(over -> undeployed.cancel());
    return watch;
  }
}
