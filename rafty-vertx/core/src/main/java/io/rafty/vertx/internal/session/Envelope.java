package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.internal.storage.entries.EntryPayload;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The format of a command in the log: one byte for its kind, the cluster's time, then its identity (not for plain
 * commands), then the name of its state machine if that has one, then the command itself. Each server copies an
 * envelope several times, so times and indexes have only 6 bytes. {@link EnvelopeHead} reads it.
 */
public final class Envelope implements EntryPayload {

  /** The most bytes that an envelope adds to its command, with the longest name of a state machine. */
  public static final int MAX_OVERHEAD = 41 + 1 + 64;

  /** The number of a command must be less than this above the lowest open number of its session. */
  public static final int WINDOW = FixedLimits.SESSION_WINDOW;

  /** A command that is applied as often as it is in the log. */
  static final byte PLAIN = 0;
  /** One of many commands in its session. */
  static final byte NUMBERED = 1;
  /** The only command in its session, which is named by an idempotency key. */
  static final byte KEYED = 2;

  /** Added to the kind if the name of a state machine precedes the command, after the length of that name. */
  static final byte ADDRESSED = 16;

  static final int TIME = 1;
  static final int PLAIN_COMMAND = 7;
  static final int SESSION = 7;
  static final int NUMBER = 23;
  static final int SINCE = 31;
  static final int TIMEOUT = 37;
  static final int COMMAND = 41;
  /** The highest number and index. No log has so many entries. */
  static final long LARGEST = (1L << 48) - 1;

  /**
   * Until the leader stamps an envelope with a key, its time says how the sender has chosen the key: see {@link
   * KeyScopes}. A leader of release 21e07575 knows only the first two marks, and may answer other keys as expired.
   */
  private static final long KEY_BEFORE_SWITCH = 1;
  private static final long KEY_UNTIL_SCOPED = 2;
  private static final long KEY_AFTER_SWITCH = 3;

  /**
   * The same for a numbered command whose order the leader must keep. The lowest 16 bits of the time then say how far
   * the predecessor is below the number.
   */
  private static final long ORDERED = 1L << 47;
  private static final long RETRIED_UNDER_LOAD = 1L << 46;

  /** U+FFFD in UTF-8. */
  private static final int REPLACEMENT_CHARACTER = 0xEFBFBD;

  private static final SessionId NO_SESSION = new SessionId(0, 0);

  private final byte kind;
  /** The length and the bytes of the state machine's name; empty for the one without a name. */
  private final byte[] address;
  private final SessionId session;
  private final long number;
  private final short aboveLowest;
  private final long since;
  private final int timeout;
  private final Buffer command;
  private final int commandLength;
  private long time;

  private Envelope(byte kind, byte[] address, SessionId session, long number, long lowest, long since, long timeout,
    Buffer command) {
    this.kind = kind;
    this.address = address;
    this.session = session;
    this.number = Math.min(number, LARGEST);
    this.aboveLowest = (short) (number - lowest);
    this.since = Math.min(since, LARGEST);
    this.timeout = (int) timeout;
    this.command = command;
    this.commandLength = command.length();
  }

  /** Makes the envelopes for one state machine. They refer to their commands, and copy nothing. */
  public static final class Writer {

    private final byte[] address;

    /** Creates a writer for the state machine without a name. */
    public Writer() {
      this("");
    }

    /** Creates a writer for the state machine of that name. */
    public Writer(String machine) {
      this.address = machine.isEmpty() ? new byte[0]
        : Buffer.buffer().appendByte((byte) machine.length()).appendString(machine).getBytes();
    }

    /** The envelope of a command that is applied as often as it is in the log. */
    public Envelope plain(Buffer command) {
      return new Envelope(PLAIN, address, NO_SESSION, 0, 0, 0, 0, command);
    }

    /**
     * The envelope of a command that is applied once, however often it is in the log.
     *
     * @param session the session of the command
     * @param number  the number of the command in its session, from 1 on
     * @param lowest  no answer below this number will be requested again
     * @param since   an entry that was applied before the command was first sent; all its copies come later in the log
     * @param timeout for how many milliseconds the cluster remembers the session when it is not used
     */
    public Envelope numbered(SessionId session, long number, long lowest, long since, long timeout, Buffer command) {
      return new Envelope(NUMBERED, address, session, number, lowest, since, timeout, command);
    }

    /** As {@link #numbered}, for the single command of an idempotency key. */
    public Envelope keyed(SessionId key, long since, long timeout, Buffer command) {
      return new Envelope(KEYED, address, key, 1, 1, since, timeout, command);
    }

    /**
     * As {@link #keyed}, marked for the leader as a key that needs no scope, or has it already.
     *
     * @param isSwitched true if the sender has applied the {@link FormatSwitch}
     */
    public Envelope keyedFinally(SessionId key, boolean isSwitched, long since, long timeout, Buffer command) {
      return keyed(key, since, timeout, command).stamp(isSwitched ? KEY_AFTER_SWITCH : KEY_BEFORE_SWITCH);
    }

    /** As {@link #keyed}, for the unscoped form of a key, which is valid only until the cluster scopes keys. */
    Envelope keyedUntilScoped(SessionId key, long since, long timeout, Buffer command) {
      return keyed(key, since, timeout, command).stamp(KEY_UNTIL_SCOPED);
    }
  }

  /** Whether the bytes have the kind and the length of an envelope. Its numbers come from a client, and may be any. */
  public static boolean isWellFormed(Buffer data) {
    int kind = data.length() == 0 ? -1 : data.getByte(0) & ~ADDRESSED;
    return kind >= PLAIN && kind <= KEYED && data.length() >= (kind == PLAIN ? PLAIN_COMMAND : COMMAND);
  }

  /** Whether U+FFFD begins within the time or the session. A conversion to text puts it in the place of such bytes. */
  public static boolean hasReplacementCharacter(Buffer data) {
    int end = data.length() > 0 && (data.getByte(0) & ~ADDRESSED) == PLAIN ? PLAIN_COMMAND : NUMBER;
    return IntStream.range(TIME, Math.min(end, data.length() - 2))
      .anyMatch(at -> data.getUnsignedMedium(at) == REPLACEMENT_CHARACTER);
  }

  /** Reads the envelope that another server has made; empty if the bytes are none. */
  public static Optional<Envelope> read(Buffer data) {
    EnvelopeHead head = new EnvelopeHead().of(data);
    if (!head.valid()) {
      return Optional.empty();
    }
    Envelope envelope = new Envelope(head.kind(), head.address(data), head.session(), head.number(), head.lowest(),
      head.since(), head.timeout(), head.command(data));
    return Optional.of(envelope.stamp(head.time()));
  }

  /** Sets the cluster's time, which only the leader knows. */
  public Envelope stamp(long clusterTime) {
    time = clusterTime;
    return this;
  }

  /**
   * Asks the leader not to append this numbered command after one with a higher number.
   *
   * @param predecessor      the highest number below this one that the sender may still send; 0 if there is none
   * @param retriedUnderLoad true if the sender retries a command that is rejected because of the load
   */
  public Envelope ordered(long predecessor, boolean retriedUnderLoad) {
    return stamp(ORDERED | (retriedUnderLoad ? RETRIED_UNDER_LOAD : 0) | (predecessor == 0 ? 0 : number - predecessor));
  }

  /** Undoes {@link #ordered}. */
  public void unordered() {
    time = 0;
  }

  /** True after {@link #ordered}, until the leader stamps the envelope. */
  public boolean isOrdered() {
    return kind == NUMBERED && (time & ORDERED) != 0;
  }

  /** The value that was given to {@link #ordered}. */
  public long predecessor() {
    int distance = (int) (time & 0xFFFF);
    return distance == 0 ? 0 : number - distance;
  }

  /** The value that was given to {@link #ordered}. */
  public boolean isRetriedUnderLoad() {
    return (time & RETRIED_UNDER_LOAD) != 0;
  }

  /** The name of the state machine for which the command is; empty for the one without a name. */
  public String machine() {
    return address.length == 0 ? "" : new String(address, 1, address.length - 1, StandardCharsets.UTF_8);
  }

  public boolean hasSameMachine(Envelope other) {
    return Arrays.equals(address, other.address);
  }

  public Buffer command() {
    return command;
  }

  public boolean isPlain() {
    return kind == PLAIN;
  }

  /** True if the command is one of many in that session. */
  public boolean isNumberedIn(SessionId other) {
    return kind == NUMBERED && session.equals(other);
  }

  /** Equal for all attempts of a command; empty if the command has neither a session nor a key. */
  public Optional<Identity> identity() {
    return isPlain() ? Optional.empty() : Optional.of(new Identity(session, number, machine()));
  }

  public boolean isKeyed() {
    return kind == KEYED;
  }

  /** True if the sender has chosen the unscoped key because it does not know that the cluster scopes keys. */
  public boolean isKeyedUntilScoped() {
    return kind == KEYED && time == KEY_UNTIL_SCOPED;
  }

  /** True if the sender has chosen the key without having applied the {@link FormatSwitch}. */
  public boolean isKeyedBeforeSwitch() {
    return kind == KEYED && time == KEY_BEFORE_SWITCH;
  }

  public SessionId session() {
    return session;
  }

  /** The number of the command in its session. */
  public long number() {
    return number;
  }

  /** The sender will send no command below this number again. */
  public long lowest() {
    return number - Short.toUnsignedInt(aboveLowest);
  }

  /** An entry that was applied before the command was first sent. */
  public long since() {
    return since;
  }

  /** The digest by which an idempotency key recognizes its command; 0 without a key. */
  long digest() {
    if (!isKeyed()) {
      return 0;
    }
    Buffer data = toBuffer();
    return new EnvelopeHead().of(data).digest(data);
  }

  /** What identifies a command across its attempts. */
  public record Identity(SessionId session, long number, String machine) {
  }

  /** An envelope of the same identity with other content, for the state machine of that writer. */
  Envelope replacedBy(Writer writer, Buffer content) {
    return new Envelope(kind, writer.address, session, number, lowest(), since, timeout, content).stamp(time);
  }

  @Override
  public int length() {
    return (kind == PLAIN ? PLAIN_COMMAND : COMMAND) + address.length + commandLength;
  }

  @Override
  public void copyTo(byte[] array, int at) {
    array[at] = (byte) (kind + (address.length == 0 ? 0 : ADDRESSED));
    array[at + TIME] = (byte) (time >>> 40);
    array[at + TIME + 1] = (byte) (time >>> 32);
    ArrayBackedBuffer.putInt(array, at + TIME + 2, (int) time);
    int end = at + PLAIN_COMMAND;
    if (kind != PLAIN) {
      ArrayBackedBuffer.putLong(array, at + SESSION, session.high());
      ArrayBackedBuffer.putLong(array, at + SESSION + Long.BYTES, session.low());
      ArrayBackedBuffer.putLong(array, at + NUMBER, (number << 16) | Short.toUnsignedInt(aboveLowest));
      // two bytes too many, which the timeout overwrites
      ArrayBackedBuffer.putLong(array, at + SINCE, since << 16);
      ArrayBackedBuffer.putInt(array, at + TIMEOUT, timeout);
      end = at + COMMAND;
    }
    System.arraycopy(address, 0, array, end, address.length);
    command.getBytes(0, commandLength, array, end + address.length);
  }

  /** The bytes, as they are sent to a leader. */
  public Buffer toBuffer() {
    ArrayBackedBuffer bytes = ArrayBackedBuffer.allocate(length());
    copyTo(bytes.array(), 0);
    return bytes.buffer();
  }
}
