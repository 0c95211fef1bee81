package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.options.FixedLimits;

/**
 * The limits of one connection. Heartbeats and votes have reserved room next to the commands: a busy server must not
 * seem down.
 *
 * @param message      the largest message in bytes that this server sends
 * @param accepted     the largest message in bytes that it accepts: the options of another server may allow larger ones
 * @param command      the largest command in bytes
 * @param commands     the most commands without an answer
 * @param commandBytes the most bytes of such commands
 * @param reserved     the number of heartbeats, votes and similar requests that have reserved room
 */
public record WireLimits(int message, int accepted, int command, int commands, long commandBytes, int reserved) {

  /** The room in a message for ids, configurations and the other fields of entries. */
  private static final int SLACK = 64 << 10;

  private static final int RESERVED = 1024;

  /** What any server accepts, if its heap allows it. */
  private static final int ACCEPTED = HeapShare.largestMessage(HeapShare.heap());

  private static final int RESERVED_FOR_GROUPS = 64 * RESERVED;

  public static WireLimits of(RaftOptions options) {
    // an append is full after maxBytesPerAppend, and its last entry may be as large as a command
    int append = options.getMaxBytesPerAppend() + options.getMaxCommandBytes();
    int message = Math.max(append, options.getSnapshots().getChunkBytes()) + SLACK;
    long pending = HeapShare.REQUESTS.limit(HeapShare.heap(), options.getMaxPendingBytes(),
      RaftOptions.DEFAULT_MAX_PENDING_BYTES);
    return new WireLimits(message, Math.max(message, ACCEPTED), options.getMaxCommandBytes(),
      options.getMaxPendingRequests() + FixedLimits.URGENT_REQUESTS, Math.max(message, pending), RESERVED);
  }

  /**
   * The limits of a connection that groups share. They share the room for commands, but each group has its own
   * heartbeats. {@code OpenRequests} counts the commands of a group twice, so a group that is alone may have as many
   * as on a connection of its own. A group may have larger messages than its server, up to what is accepted.
   */
  public static WireLimits ofGroups(RaftOptions options) {
    WireLimits one = of(options);
    return new WireLimits(one.accepted, one.accepted, one.command, 2 * one.commands, one.commandBytes,
      RESERVED_FOR_GROUPS);
  }

  /** The limits of a client's exchange, with the size of its largest message. The client limits that of answers. */
  public WireLimits ofClient(int request) {
    return new WireLimits(Integer.MAX_VALUE, request, command, commands, commandBytes, reserved);
  }

  /**
   * The largest answer in bytes that this server sends or accepts. It holds any result that a leader allows, whatever
   * the heaps are: the leader alone decides, so a command ends alike on all servers.
   */
  public int answer() {
    return Math.max(message, HeapShare.AMPLE_BYTES + SLACK);
  }

  /** The most requests of any type without an answer. */
  public int calls() {
    return commands + reserved;
  }

  /** The most bytes of requests of any type. */
  public long bytes() {
    return 2 * commandBytes;
  }
}
