package io.rafty.vertx.node;

/**
 * Decides when the next snapshot is due: after {@code logBytes} of commands, but not before as many bytes were applied
 * as the last one had. So the bytes copied grow with the bytes written, not with the square of the state.
 */
final class SnapshotSpacing {

  /** A smaller snapshot costs too little to wait for. */
  private static final long SMALL = 1 << 20;

  private final long logBytes;
  private final boolean stretches;
  private long bytesAtLast;
  private long lastSize;

  SnapshotSpacing(NodeContext context) {
    this.logBytes = context.options().getSnapshots().getLogBytes();
    // a log in memory must not grow with the state
    this.stretches = !context.log().inMemory();
  }

  boolean due(long appliedBytes) {
    return logBytes > 0 && appliedBytes - bytesAtLast >= Math.max(logBytes, lastSize);
  }

  /** Whether the log has grown to twice what a snapshot should have left of it. */
  boolean overdue(long appliedBytes) {
    return logBytes > 0 && appliedBytes / 2 >= logBytes;
  }

  void begun(long appliedBytes) {
    bytesAtLast = appliedBytes;
  }

  void stored(long size) {
    lastSize = stretches && size >= SMALL ? size : 0;
  }
}
