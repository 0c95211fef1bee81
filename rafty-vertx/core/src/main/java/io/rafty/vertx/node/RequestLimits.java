package io.rafty.vertx.node;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.options.FixedLimits;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.session.Envelope;
import io.rafty.vertx.session.Machines;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Limits the number and the bytes of the requests that are open at this server; a request beyond them is rejected at
 * once. A leader also limits the uncommitted bytes in its log, and a connection the bytes on their way to another
 * server. Urgent commands, operators and the reads of other servers each have a reserve of their own.
 */
public final class RequestLimits {

  /** How many bytes a request may have that is admitted beyond the limit, as one of the urgent ones. */
  public static final int URGENT_BYTES = 1024;

  private final RaftOptions options;
  private final Machines machines;
  private final RaftCore core;
  private final GroupMemory.Parts shared;
  private final IntSupplier lingering;
  private int open;
  private long bytes;
  private int operations;
  private int readIndexes;

  /** {@code lingering} counts the requests that are still open, although their callers may have given up. */
  public RequestLimits(NodeContext context, RaftCore core, GroupMemory.Parts shared, IntSupplier lingering) {
    this.shared = shared;
    this.options = context.options();
    this.machines = context.machines();
    this.core = core;
    this.lingering = lingering;
  }

  /** Rejects a command or a read that needs the cluster, if this server serves no more. */
  public void admitToCluster() {
    if (!core.retirement().isEmpty()) {
      throw new RejectedException(Reason.STOPPED, core.retirement());
    }
  }

  /** Admits a request that needs a working state machine. */
  public void admit(String name, Buffer body, BooleanSupplier urgent) {
    admitToMachine(name);
    admit(body, 0, urgent);
  }

  /** Rejects a request if its state machine is missing or has failed. */
  public void admitToMachine(String name) {
    if (!machines.has(name)) {
      throw unknownMachine(name);
    }
    if (core.appliedState().failedAt() > 0) {
      throw core.appliedState().refusal();
    }
  }

  /** Begins the request of an operator, who must be able to act on a server that is full. */
  public <T> Future<T> operate(Buffer body, Supplier<Future<T>> operation) {
    if (operations >= FixedLimits.RESERVED_REQUESTS || body.length() > FixedLimits.OPERATION_BYTES) {
      admit(body, 0, () -> false);
    }
    Future<T> outcome = operation.get();
    operations++;
    return outcome.onComplete(over -> operations--);
  }

  /** Begins another server's request for the read index, which stands for all its reads of one turn. */
  public Future<Buffer> confirmReads(Buffer body, Supplier<Future<Buffer>> readIndex) {
    if (readIndexes >= FixedLimits.RESERVED_REQUESTS || body.length() > URGENT_BYTES) {
      admit(body, 0, () -> false);
    }
    Future<Buffer> outcome = readIndex.get();
    readIndexes++;
    return outcome.onComplete(over -> readIndexes--);
  }

  public RejectedException unknownMachine(String name) {
    return new RejectedException(Reason.NO_SUCH_MACHINE, "server '" + options.getNodeId() + "' has no state machine '"
      + name + "': check the name, and that all servers run a version that has it", core.leaderId());
  }

  /**
   * Rejects a request that would exceed the limits. One that is larger than the whole limit is admitted when no other
   * is open.
   *
   * @param overhead  by how many bytes the body may exceed the largest command
   * @param urgent    whether the request cannot wait; only called if it would be rejected otherwise
   */
  public void admit(Buffer body, int overhead, BooleanSupplier urgent) {
    if (body.length() > options.getMaxCommandBytes() + overhead) {
      throw new RejectedException(Reason.TOO_LARGE, "the command has " + body.length()
        + " bytes; option maxCommandBytes allows " + options.getMaxCommandBytes(), core.leaderId());
    }
    if (hasRoom(body)) {
      return;
    }
    int requests = open();
    if (requests < options.getMaxPendingRequests() + FixedLimits.URGENT_REQUESTS
      && body.length() <= URGENT_BYTES + overhead && urgent.getAsBoolean()) {
      return;
    }
    if (requests >= options.getMaxPendingRequests()) {
      throw new RejectedException(Reason.OVERLOADED, requests
        + " requests are open; option maxPendingRequests allows " + options.getMaxPendingRequests()
        + ". Retry a little later", core.leaderId());
    }
    if (hasOwnBytes(body)) {
      throw shared.requests().refusal(core.leaderId());
    }
    throw new RejectedException(Reason.OVERLOADED, "requests of " + bytes + " bytes are open, and this one has "
      + body.length() + "; option maxPendingBytes allows " + options.getMaxPendingBytes()
      + ". Retry a little later", core.leaderId());
  }

  /** True if a request need not be urgent to be admitted. */
  public boolean hasRoom(Buffer body) {
    return open() < options.getMaxPendingRequests() && hasOwnBytes(body) && !shared.requests().lacks(body.length());
  }

  private boolean hasOwnBytes(Buffer body) {
    return bytes == 0 || bytes + body.length() <= options.getMaxPendingBytes();
  }

  /** Counts an entry that a leader is about to append, or rejects it if the groups of this server hold too many. */
  public void admitEntry(int length, BooleanSupplier urgent) {
    if (shared.entries().lacks(length) && !(length <= URGENT_BYTES + Envelope.MAX_OVERHEAD && urgent.getAsBoolean())) {
      throw shared.entries().refusal(core.leaderId());
    }
    shared.entries().add(0, length);
  }

  /** Tells the other groups what this one's entries take. Those that the log has too give way to new ones. */
  public void countEntries() {
    if (shared.entries().isTight()) {
      core.releaseEntries();
    }
    shared.entries().set(core.entryBytes());
  }

  /** The node is about to stop. */
  public void forgetEntries() {
    shared.entries().set(0);
  }

  public int open() {
    return Math.max(open, lingering.getAsInt());
  }

  public long bytes() {
    return bytes;
  }

  /** Counts a request as open until {@link #leave} is called. */
  public void enter(Buffer body) {
    open++;
    bytes += body.length();
    shared.requests().add(1, body.length());
  }

  /** A request has ended. */
  public void leave(Buffer body) {
    open--;
    bytes -= body.length();
    shared.requests().add(-1, -body.length());
  }

  /** Counts a request as open until its outcome is known. */
  public <T> Future<T> hold(Buffer body, Future<T> outcome) {
    enter(body);
    outcome.onComplete(over -> leave(body));
    return outcome;
  }
}
