package io.rafty.vertx.internal.node.admission;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.SessionMachine;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the node has memory for a request. A request takes memory in the inbox, then while it is open, and a
 * command also as an uncommitted entry. Each of the three is limited by the options, and by what the other groups of
 * the server hold. Beyond the limits lies one reserve, for small requests that cannot wait. Commands and reads
 * must also fit into their {@link AdmissionWindow}.
 *
 * <p>Only {@link #refusalBeforeEncoding} and the methods for the inbox may be called from other threads.
 */
public final class RequestLimits {

  /** The bytes of the largest command that can be urgent: enough to renew a lock or a session. */
  static final int URGENT_BYTES = 1024;

  /** Who may use the reserve. Each reaches further into it than the one before, which so cannot crowd it out. */
  public enum Priority {
    /** A command that its state machine calls urgent. */
    URGENT(URGENT_BYTES, FixedLimits.URGENT_REQUESTS, 0, 0),
    /** Another server's request for the read index, which stands for all its reads of one turn. */
    READ_INDEX(URGENT_BYTES, FixedLimits.RESERVED_REQUESTS, URGENT.requests, URGENT.bytes),
    /** An operator must be able to act on a server that is full. */
    OPERATOR(FixedLimits.OPERATION_BYTES, FixedLimits.RESERVED_REQUESTS, READ_INDEX.requests, READ_INDEX.bytes);

    private final int largest;
    private final int requests;
    private final long bytes;

    Priority(int largest, int ownRequests, int requestsBefore, long bytesBefore) {
      this.largest = largest;
      this.requests = requestsBefore + ownRequests;
      this.bytes = bytesBefore + (long) ownRequests * largest;
    }
  }

  /** Which window a request needs. With separate windows, a flood of commands leaves room for reads, and vice versa. */
  public enum Load {
    COMMAND,
    /** A read that the leader must confirm. */
    READ,
    /** A read that needs no other server, or a request of an operator. It has no window. */
    OTHER
  }

  private final NodeContext context;
  private final RaftOptions options;
  private final SessionMachine machine;
  private final SharedHeapBudgets.Parts shared;
  private final AdmissionWindow commands;
  private final AdmissionWindow reads;
  private final Supplier<String> leaderId;
  private final IntSupplier lingering;
  private final AtomicIntegerArray inboxRequests = new AtomicIntegerArray(Load.values().length);
  private final AtomicLong inboxBytes = new AtomicLong();
  /** Copies of {@link #open} and {@link #bytes} for other threads. */
  private final AtomicInteger publishedOpen = new AtomicInteger();
  private final AtomicLong publishedBytes = new AtomicLong();
  private int open;
  private int readIndexes;
  private long bytes;

  /**
   * Creates the limits of one node.
   *
   * @param leaderId  the leader that a rejection names; called from any thread
   * @param lingering counts the requests that are still being carried out, although their callers may have given up
   */
  public RequestLimits(NodeContext context, SharedHeapBudgets.Parts shared, Supplier<String> leaderId,
                       IntSupplier lingering) {
    this.context = context;
    this.options = context.options();
    this.machine = context.machine();
    this.shared = shared;
    this.commands = new AdmissionWindow(context.env(), options, () -> inInbox(Load.COMMAND), inboxBytes::get);
    this.reads = new AdmissionWindow(context.env(), options, () -> inInbox(Load.READ), () -> 0);
    this.leaderId = leaderId;
    this.lingering = lingering;
  }

  /** The number of these requests that wait for the node's thread. */
  public int inInbox(Load load) {
    return inboxRequests.get(load.ordinal());
  }

  /** Why the inbox has no room for a request of so many bytes; empty if it has. */
  public Optional<RejectedException> refusalAtInbox(Load load, int length) {
    // with the open requests, or the node's thread would spend its time rejecting what the inbox has let in
    int requests = inInbox(Load.COMMAND) + inInbox(Load.READ) + inInbox(Load.OTHER) + publishedOpen.get();
    long waiting = inboxBytes.get();
    if (requests >= options.getMaxPendingRequests()) {
      return Optional.of(tooManyRequests(requests));
    }
    if (waiting >= options.getMaxPendingBytes()) {
      return Optional.of(overloaded("requests of " + waiting + " bytes are waiting for the node's thread; option"
        + " maxPendingBytes allows " + options.getMaxPendingBytes() + ". Retry a little later"));
    }
    if (load != Load.OTHER && window(load).rejects(length, true)) {
      return Optional.of(tooSlow(window(load)));
    }
    return shared.inbox().lacks(length) ? Optional.of(shared.inbox().refusal(leaderId.get())) : Optional.empty();
  }

  /** The rejection for a command of about this size; empty if the open requests leave room for the command. */
  public Optional<RejectedException> refusalBeforeEncoding(long expectedBytes) {
    int requests = publishedOpen.get();
    if (requests >= options.getMaxPendingRequests()) {
      return Optional.of(tooManyRequests(requests));
    }
    long openBytes = publishedBytes.get();
    // the estimate may be far too high, and must not cause a rejection while the node has plenty of room
    long length = Math.min(expectedBytes, Math.min(options.getMaxCommandBytes(), options.getMaxPendingBytes() / 2));
    if (!fits(openBytes, length)) {
      return Optional.of(tooManyBytes(openBytes, expectedBytes));
    }
    return commands.rejects(length, false) ? Optional.of(tooSlow(commands)) : Optional.empty();
  }

  /** Present if no request may have so many bytes. */
  public Optional<RejectedException> refusalOfSize(int length) {
    return length > options.getMaxCommandBytes() ? Optional.of(tooLarge(length)) : Optional.empty();
  }

  /** True if a command of so many bytes is small enough to be urgent. */
  public static boolean mayBeUrgent(int length) {
    return length <= URGENT_BYTES;
  }

  /** True if the command is small enough, and the state machine {@code name} calls it urgent. */
  public boolean isUrgent(String name, Buffer command) {
    return mayBeUrgent(command.length()) && machine.isUrgent(name, command);
  }

  /** So many requests with so many bytes have entered the inbox or, if both are negative, have left it. */
  public void countInbox(Load load, int requests, long copied) {
    inboxRequests.addAndGet(load.ordinal(), requests);
    inboxBytes.addAndGet(copied);
    shared.inbox().add(requests, copied);
  }

  /** Rejects a query that would exceed the limits. */
  public void admit(Load load, Buffer query) {
    if (!hasRoom(query, 0) || (load == Load.READ && reads.rejects(query.length(), false))) {
      throw refusal(reads, query);
    }
  }

  /** Rejects a command for the state machine {@code name} that would exceed the limits, unless it is urgent. */
  public void admit(String name, Buffer command) {
    if ((!hasRoom(command, 0) || commands.rejects(command.length(), false))
      && !(fitsReserve(Priority.URGENT, command.length()) && machine.isUrgent(name, command))) {
      throw refusal(commands, command);
    }
  }

  /** The same for a command that another server has forwarded, in these bytes. */
  public void admit(Envelope command, Buffer body) {
    if ((!hasRoom(body, Envelope.MAX_OVERHEAD) || commands.rejects(body.length(), false))
      && !(fitsReserve(Priority.URGENT, body.length() - Envelope.MAX_OVERHEAD) && machine.isUrgent(command))) {
      throw refusal(commands, body);
    }
  }

  /** Rejects a request that is no command, if it would exceed the reserve, too. It may be larger than a command. */
  public void admit(Priority priority, Buffer body) {
    // read indexes may come by the thousand, and must leave the urgent commands their part
    if (!fitsReserve(priority, body.length())
      || (priority == Priority.READ_INDEX && readIndexes >= FixedLimits.RESERVED_REQUESTS)) {
      admit(Load.OTHER, body);
    }
  }

  /** So many requests of other servers for the read index have begun or, if negative, ended. */
  public void countReadIndexes(int begun) {
    readIndexes += begun;
  }

  /**
   * True within the limits, which admit one request of any valid size when no other is open. Throws if the body exceeds
   * the largest command by more than {@code overhead}.
   */
  private boolean hasRoom(Buffer body, int overhead) {
    if (body.length() > options.getMaxCommandBytes() + overhead) {
      throw tooLarge(body.length());
    }
    return open() < options.getMaxPendingRequests() && hasOwnBytes(body) && !shared.requests().lacks(body.length());
  }

  private boolean hasOwnBytes(Buffer body) {
    return fits(bytes, body.length());
  }

  private boolean fits(long openBytes, long length) {
    return openBytes == 0 || openBytes + length <= options.getMaxPendingBytes();
  }

  /** The reserve begins behind the largest command, if that alone exceeds the limit. */
  private boolean fitsReserve(Priority priority, int length) {
    return length <= priority.largest && open < options.getMaxPendingRequests() + priority.requests
      && bytes <= Math.max(options.getMaxPendingBytes(), options.getMaxCommandBytes()) + priority.bytes;
  }

  private RejectedException refusal(AdmissionWindow window, Buffer body) {
    if (open() >= options.getMaxPendingRequests()) {
      return tooManyRequests(open());
    }
    if (!hasOwnBytes(body)) {
      return tooManyBytes(bytes, body.length());
    }
    return shared.requests().lacks(body.length()) ? shared.requests().refusal(leaderId.get()) : tooSlow(window);
  }

  private AdmissionWindow window(Load load) {
    return load == Load.READ ? reads : commands;
  }

  private RejectedException tooSlow(AdmissionWindow window) {
    return overloaded("requests arrive faster than they complete, and " + window.requests() + " are in progress. Retry"
      + " a little later");
  }

  private RejectedException tooManyRequests(int requests) {
    return overloaded(requests + " requests are open; option maxPendingRequests allows "
      + options.getMaxPendingRequests() + ". Retry a little later");
  }

  private RejectedException tooManyBytes(long openBytes, long length) {
    return overloaded("requests of " + openBytes + " bytes are open, and this request has " + length
      + "; option maxPendingBytes allows " + options.getMaxPendingBytes() + ". Retry a little later");
  }

  /** Counts a request as open until {@link #leave} is called. */
  public void enter(long now, Load load, Buffer body) {
    if (load != Load.OTHER) {
      window(load).enter(now, body.length());
    }
    publishedOpen.lazySet(++open);
    bytes += body.length();
    publishedBytes.lazySet(bytes);
    shared.requests().add(1, body.length());
  }

  /** A request with that deadline has ended; {@code failure} is null if it has succeeded. */
  public void leave(Load load, Buffer body, long deadline, @Nullable Throwable failure) {
    if (load != Load.OTHER) {
      window(load).leave(body.length(), deadline, endOf(deadline, failure));
    }
    publishedOpen.lazySet(--open);
    bytes -= body.length();
    publishedBytes.lazySet(bytes);
    shared.requests().add(-1, -body.length());
  }

  private AdmissionWindow.End endOf(long deadline, @Nullable Throwable failure) {
    if (failure == null || failure instanceof CommandFailedException) {
      return AdmissionWindow.End.COMPLETED;
    }
    long left = deadline - context.now();
    boolean expired = left <= 0 || (left < options.getRequestTimeout() / 2
      && failure instanceof RejectedException rejected && rejected.isCausedByLoad());
    return expired && !leaderId.get().equals(Member.NO_ID) ? AdmissionWindow.End.EXPIRED : AdmissionWindow.End.OTHER;
  }

  /** Rejects a request that has used up its time while it waited for the node's thread. */
  public void admitFromInbox(long now, Load load, long deadline) {
    if (now < deadline) {
      return;
    } else if (load != Load.OTHER) {
      window(load).enter(now, 0);
      window(load).leave(0, deadline, AdmissionWindow.End.EXPIRED);
    }
    throw Deadlines.tooLate(options, deadline - now);
  }

  /** The deadline of a request that begins now. May be called from any thread. */
  public long deadline(long now) {
    return now + options.getRequestTimeout();
  }

  /** Time has passed. */
  public void tick(long now) {
    commands.tick(now);
    reads.tick(now);
  }

  /** The time in which requests have waited for a new leader says nothing about its speed. */
  public void leaderFound(long now) {
    commands.restart(now);
    reads.restart(now);
  }

  public int open() {
    return Math.max(open, lingering.getAsInt());
  }

  public long bytes() {
    return bytes;
  }

  /**
   * Counts the entry that a leader is about to append behind so many uncommitted bytes, or rejects it. An entry takes
   * more memory than its request, so many small commands reach this limit before that of the open requests.
   */
  public void admitEntry(Envelope command, long uncommitted) {
    boolean full = uncommitted > options.getMaxPendingBytes();
    if ((full || shared.entries().lacks(command.length()))
      && !(command.length() - Envelope.MAX_OVERHEAD <= Priority.URGENT.largest
        && uncommitted <= options.getMaxPendingBytes() + Priority.URGENT.bytes && machine.isUrgent(command))) {
      throw !full ? shared.entries().refusal(leaderId.get())
        : overloaded(uncommitted + " bytes wait to be committed; option maxPendingBytes allows "
          + options.getMaxPendingBytes() + ". Retry a little later");
    }
    shared.entries().add(0, command.length());
  }

  /** True if the entries that the log has too should leave the memory, so that the groups have room for new ones. */
  public boolean areEntriesTight() {
    return shared.entries().isTight();
  }

  /** Tells the other groups how many bytes all entries of this one take in memory. */
  public void countEntries(long entryBytes) {
    shared.entries().set(entryBytes);
  }

  private RejectedException tooLarge(int length) {
    return new RejectedException(Reason.TOO_LARGE, "the command has " + length
      + " bytes; option maxCommandBytes allows " + options.getMaxCommandBytes(), leaderId.get());
  }

  private RejectedException overloaded(String why) {
    return new RejectedException(Reason.OVERLOADED, why, leaderId.get());
  }
}
