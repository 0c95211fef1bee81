package io.rafty.vertx.shared;

import io.vertx.core.Future;

/** A running watch of a {@link RaftMap} or service. Is closed when the verticle that has opened it is undeployed. */
public interface Watch {

  /** The revision up to which all changes were reported: another watch can continue from here. From any thread. */
  long revision();

  /**
   * Completes when the watch ends. Succeeds after {@link #close()}. Fails with {@link SharedDataException}: {@code
   * WATCHER_LAGS} if the watch has missed changes, {@code FULL} if the {@link RaftSharedData} has 10,000 others, or
   * {@code CLOSED} if that was closed; or with the exception that the handler has thrown. Completes on the context of
   * the {@link RaftSharedData}. A failure is logged if this method was never called.
   */
  Future<Void> ended();

  /** Ends the watch. From any thread. */
  void close();
}
