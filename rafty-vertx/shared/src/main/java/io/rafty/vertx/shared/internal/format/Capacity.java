package io.rafty.vertx.shared.internal.format;

import io.vertx.core.buffer.Buffer;

/**
 * How far a command may let the state grow. It travels with the command, so every server decides alike, whatever its
 * own options are.
 *
 * @param items   the most entries, counters, leases and places in queues together
 * @param bytes   the most bytes of these items
 * @param waiting the most requests that wait for one semaphore
 */
public record Capacity(int items, long bytes, int waiting) {

  /** For commands that name none. Old logs rely on these numbers, so they stay if the defaults of options change. */
  public static final Capacity IMPLIED = new Capacity(100_000, 64L << 20, 1_000);

  /** The command as it is sent. */
  public Command attachTo(Command command) {
    return command.grows() && !equals(IMPLIED) ? new Command.Limited(this, command) : command;
  }

  Buffer append(Buffer out) {
    return out.appendInt(items).appendLong(bytes).appendInt(waiting);
  }

  static Capacity read(Bytes.In in) {
    return new Capacity(Math.min(in.count(), Limits.ITEMS), Math.min(in.number(), Limits.BYTES),
      Math.min(in.count(), Limits.WAITING));
  }
}
