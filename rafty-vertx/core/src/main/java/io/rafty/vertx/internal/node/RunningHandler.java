package io.rafty.vertx.internal.node;

import io.netty.util.concurrent.FastThreadLocal;
import io.rafty.vertx.CommandFailedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The handler of a service, as a node sees it when that handler sends it a read. */
public interface RunningHandler {

  /** The handler that is running on the current thread. */
  FastThreadLocal<@Nullable RunningHandler> CURRENT = new FastThreadLocal<>();

  /** If the handler belongs to another node than the node with this environment, fails it, and returns why. */
  Optional<CommandFailedException> checkRead(Env node);
}
