package io.rafty.vertx.shared.internal.format;

import io.vertx.core.buffer.Buffer;

/**
 * A command that changes the shared state. In the log, it is a byte for the format, a byte for the kind, and its
 * fields. Later versions must be able to read it.
 */
public sealed interface Command {

  /** The only format so far. */
  byte FORMAT = 1;

  /** The kinds of urgent commands. */
  byte KEEP = 2;
  byte END = 3;
  byte RELEASE = 5;

  /** The kind of a command that contains another. */
  byte LIMITED = 11;

  /** Changes nothing, but advances the cluster's time. */
  record Tick() implements Command {
  }

  /** Opens a lease; the answer is its number. */
  record Open(long ttl) implements Command {
  }

  /** Renews a lease for its full duration. */
  record Keep(long lease) implements Command {
  }

  /** Ends a lease, and removes the permits, requests and entries that belong to it. */
  record End(long lease) implements Command {
  }

  /** Acquires a permit, or joins the queue for one. */
  record Acquire(ClaimId claim, int permits, Buffer data) implements Command {
  }

  /** Releases a permit, or leaves the queue. */
  record Release(ClaimId claim) implements Command {
  }

  /** Writes an entry. It expires after {@code ttl} milliseconds, or when {@code lease} ends; 0 means never. */
  record Put(String map, String key, Condition condition, long ttl, long lease, Buffer value) implements Command {
  }

  /** Removes an entry. */
  record Remove(String map, String key, Condition condition) implements Command {
  }

  /** Removes all entries of a map. */
  record Clear(String map) implements Command {
  }

  /** Adds to a counter. */
  record Add(String counter, long delta) implements Command {
  }

  /** Sets a counter if it has the expected value. */
  record Swap(String counter, long expected, long value) implements Command {
  }

  /** Makes all later tokens and revisions larger than a number. */
  record Raise(long floor) implements Command {
  }

  /** Another command, with the limits of the server that has sent it. */
  record Limited(Capacity capacity, Command command) implements Command {
  }

  /** True if the state may be larger afterwards. */
  default boolean grows() {
    return this instanceof Open || this instanceof Acquire || this instanceof Put || this instanceof Add
      || this instanceof Swap;
  }

  /** True if a delay could cost a server its lock, or keep a lock from the next server. Reads only the kind. */
  static boolean isUrgent(Buffer command) {
    return command.length() > 1 && command.getByte(0) == FORMAT && switch (command.getByte(1)) {
      case KEEP, END, RELEASE -> true;
      default -> false;
    };
  }

  /** The command as bytes, for the log. */
  default Buffer encode() {
    return appendTo(Buffer.buffer().appendByte(FORMAT));
  }

  private Buffer appendTo(Buffer out) {
    switch (this) {
      case Tick _ -> out.appendByte((byte) 0);
      case Open it -> out.appendByte((byte) 1).appendLong(it.ttl);
      case Keep it -> out.appendByte(KEEP).appendLong(it.lease);
      case End it -> out.appendByte(END).appendLong(it.lease);
      case Acquire it -> Bytes.blob(append(out.appendByte((byte) 4), it.claim).appendInt(it.permits), it.data);
      case Release it -> append(out.appendByte(RELEASE), it.claim);
      case Put it -> {
        Bytes.key(Bytes.text(out.appendByte((byte) 6), it.map), it.key);
        it.condition.append(out).appendLong(it.ttl).appendLong(it.lease);
        Bytes.blob(out, it.value);
      }
      case Remove it -> it.condition.append(Bytes.key(Bytes.text(out.appendByte((byte) 7), it.map), it.key));
      case Clear it -> Bytes.text(out.appendByte((byte) 8), it.map);
      case Add it -> Bytes.text(out.appendByte((byte) 9), it.counter).appendLong(it.delta);
      case Swap it -> Bytes.text(out.appendByte((byte) 10), it.counter).appendLong(it.expected).appendLong(it.value);
      case Raise it -> out.appendByte((byte) 12).appendLong(it.floor);
      case Limited it -> it.command.appendTo(it.capacity.append(out.appendByte(LIMITED)));
    }
    return out;
  }

  /**
   * Reads a command. Fails with {@link IllegalArgumentException} if the bytes are not a command, or a field is too
   * large.
   */
  static Command decode(Buffer bytes) {
    Bytes.In in = new Bytes.In(bytes).ofFormat(FORMAT);
    byte kind = in.octet();
    Command command = kind == LIMITED ? new Limited(Capacity.read(in), read(in.octet(), in)) : read(kind, in);
    in.end();
    return command;
  }

  private static Command read(byte kind, Bytes.In in) {
    return switch (kind) {
      case 0 -> new Tick();
      case 1 -> new Open(positive(millis(in.number())));
      case KEEP -> new Keep(in.number());
      case END -> new End(in.number());
      case 4 -> new Acquire(claim(in), permits(in.count()), value(in));
      case RELEASE -> new Release(claim(in));
      case 6 -> new Put(name(in), key(in), Condition.read(in), millis(in.number()), in.number(), value(in));
      case 7 -> new Remove(name(in), key(in), Condition.read(in));
      case 8 -> new Clear(name(in));
      case 9 -> new Add(name(in), in.number());
      case 10 -> new Swap(name(in), in.number(), in.number());
      case 12 -> new Raise(floor(in.number()));
      default -> throw new IllegalArgumentException("there is no command with the number " + kind);
    };
  }

  private static Buffer append(Buffer out, ClaimId claim) {
    return Bytes.text(out.appendLong(claim.lease()).appendLong(claim.ticket()), claim.name());
  }

  private static ClaimId claim(Bytes.In in) {
    return new ClaimId(in.number(), in.number(), name(in));
  }

  private static String name(Bytes.In in) {
    String name = in.text();
    int length = Bytes.length(name);
    if (length == 0 || length > Limits.NAME_BYTES) {
      throw new IllegalArgumentException("a name must have 1 to " + Limits.NAME_BYTES + " bytes, not " + length);
    }
    return name;
  }

  private static String key(Bytes.In in) {
    String key = in.key();
    if (key.length() > Limits.KEY_BYTES) {
      throw new IllegalArgumentException("a key must have at most " + Limits.KEY_BYTES + " bytes, not " + key.length());
    }
    return key;
  }

  private static Buffer value(Bytes.In in) {
    Buffer value = in.blob();
    if (value.length() > Limits.VALUE_BYTES) {
      throw new IllegalArgumentException("a value must have at most " + Limits.VALUE_BYTES + " bytes, not "
        + value.length());
    }
    return value;
  }

  static long floor(long floor) {
    if (floor > Limits.FLOOR) {
      throw new IllegalArgumentException("tokens can be raised to at most " + Limits.FLOOR + ", not " + floor);
    }
    return floor;
  }

  static int permits(int permits) {
    if (permits < 1 || permits > Limits.PERMITS) {
      throw new IllegalArgumentException("a semaphore has 1 to " + Limits.PERMITS + " permits, not " + permits);
    }
    return permits;
  }

  private static long millis(long millis) {
    if (millis < 0 || millis > Limits.MILLIS) {
      throw new IllegalArgumentException("a duration must be 0 to " + Limits.MILLIS + " ms, not " + millis);
    }
    return millis;
  }

  private static long positive(long millis) {
    if (millis == 0) {
      throw new IllegalArgumentException("a lease must last at least 1 ms");
    }
    return millis;
  }
}
