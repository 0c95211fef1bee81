package io.rafty.vertx.sim;

import io.rafty.vertx.shared.Election;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.RaftSemaphore;
import io.rafty.vertx.shared.ServiceRegistry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Counter;

/** The shared data API of a server: an interface, since mutations load the code behind it again. */
public interface Sharing {

  /** A lock; waits for it at most for the timeout. */
  Future<FencedLock> lock(String name, long timeoutMillis);

  /** A semaphore. */
  RaftSemaphore semaphore(String name, int permits);

  /** An election. */
  Election election(String name);

  /** A counter. */
  Future<Counter> counter(String name);

  /** A map of bytes. */
  Future<RaftMap<String, Buffer>> map(String name);

  /** A map whose keys are bytes, too. */
  Future<RaftMap<Buffer, Buffer>> binaryMap(String name);

  /** The registry of services. */
  ServiceRegistry services();
}
