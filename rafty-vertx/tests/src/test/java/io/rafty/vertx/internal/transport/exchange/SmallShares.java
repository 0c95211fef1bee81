package io.rafty.vertx.internal.transport.exchange;

/** Shrinks the memory for request bodies and for unread responses in this process, until it is closed. */
public final class SmallShares implements AutoCloseable {

  private final long usualForBodies;
  private final long usualForResponses;

  /** Sets the two shares to so many bytes. */
  public SmallShares(long forBodies, long forResponses) {
    usualForBodies = MemoryLimit.SHARED.resize(forBodies);
    usualForResponses = MemoryLimit.UNREAD.resize(forResponses);
  }

  @Override
  public void close() {
    MemoryLimit.SHARED.resize(usualForBodies);
    MemoryLimit.UNREAD.resize(usualForResponses);
  }
}
