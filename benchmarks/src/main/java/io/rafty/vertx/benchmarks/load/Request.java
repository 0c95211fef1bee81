package io.rafty.vertx.benchmarks.load;

/** A request that can be sent any number of times, also many at a time. Only one thread sends it. */
public interface Request extends AutoCloseable {

  void make(Answer answer);

  /** Waits for answers, and delivers them on the calling thread. False, at once, if other threads deliver them. */
  default boolean receive(long nanos) {
    return false;
  }

  @Override
  default void close() {
    // most have no connections of their own
  }
}
