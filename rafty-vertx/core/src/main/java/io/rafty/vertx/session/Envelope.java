package io.rafty.vertx.session;

import io.rafty.vertx.options.FixedLimits;
import io.vertx.core.buffer.Buffer;

/**
 * The format of a command in the log: one byte for its kind, the cluster's time, then its identity (not for plain
 * commands), then the name of its state machine if that has one, then the command itself. Each server copies an
 * envelope several times, so times and indexes have only 6 bytes. {@link EnvelopeHead} reads it.
 */
public final class Envelope {

  /** The length of the longest key. */
  public static final int MAX_KEY_LENGTH = FixedLimits.KEY_LENGTH;

  /** The most bytes that an envelope adds to its command, with the longest name of a state machine. */
  public static final int MAX_OVERHEAD = 41 + 1 + 64;

  /** The number of a command must be less than this above the lowest open number of its session. */
  public static final int WINDOW = FixedLimits.SESSION_WINDOW;

  private static final byte[] NO_TIME = new byte[6];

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
  static final int ABOVE_LOWEST = 29;
  static final int SINCE = 31;
  static final int TIMEOUT = 37;
  static final int COMMAND = 41;
  /** The highest number and index. No log has so many entries. */
  static final long LARGEST = (1L << 48) - 1;

  private Envelope() {
  }

  /** Writes envelopes one after the other, without a new array for each. Not thread-safe. */
  public static final class Writer {

    private final byte[] head = new byte[COMMAND];
    private final byte addressed;
    private final byte[] address;

    /** Creates a writer for the state machine without a name. */
    public Writer() {
      this("");
    }

    /** Creates a writer for the state machine of that name. */
    public Writer(String machine) {
      this.addressed = machine.isEmpty() ? 0 : ADDRESSED;
      this.address = machine.isEmpty() ? new byte[0]
        : Buffer.buffer().appendByte((byte) machine.length()).appendString(machine).getBytes();
    }

    /** The envelope of a command that is applied as often as it is in the log. */
    public Buffer plain(Buffer command) {
      return Buffer.buffer(PLAIN_COMMAND + address.length + command.length()).appendByte((byte) (PLAIN + addressed))
        .appendBytes(NO_TIME).appendBytes(address).appendBuffer(command);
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
    public Buffer numbered(SessionId session, long number, long lowest, long since, long timeout, Buffer command) {
      return once(NUMBERED, session, number, lowest, since, timeout, command);
    }

    /** As {@link #numbered}, for the single command of an idempotency key. */
    public Buffer keyed(SessionId key, long since, long timeout, Buffer command) {
      return once(KEYED, key, 1, 1, since, timeout, command);
    }

    private Buffer once(byte kind, SessionId session, long number, long lowest, long since, long timeout,
                        Buffer command) {
      head[0] = (byte) (kind + addressed);
      EnvelopeHead.LONG.set(head, SESSION, session.high());
      EnvelopeHead.LONG.set(head, SESSION + Long.BYTES, session.low());
      // each call writes two bytes too many, which the next one overwrites
      EnvelopeHead.LONG.set(head, NUMBER, Math.min(number, LARGEST) << 16);
      EnvelopeHead.SHORT.set(head, ABOVE_LOWEST, (short) (number - lowest));
      EnvelopeHead.LONG.set(head, SINCE, Math.min(since, LARGEST) << 16);
      EnvelopeHead.INT.set(head, TIMEOUT, (int) timeout);
      Buffer envelope = Buffer.buffer(COMMAND + address.length + command.length()).appendBytes(head);
      return (address.length == 0 ? envelope : envelope.appendBytes(address)).appendBuffer(command);
    }
  }

  /** Whether a text can be an idempotency key. */
  public static boolean validKey(String key) {
    return FixedLimits.isKey(key);
  }

  /** Whether the bytes are an envelope. */
  public static boolean valid(Buffer data) {
    return new EnvelopeHead().of(data).valid();
  }

  /** Writes the cluster's time, which only the leader knows, into an envelope that will be appended to the log. */
  public static void stamp(Buffer data, long time) {
    data.setShort(TIME, (short) (time >>> 32)).setInt(TIME + Short.BYTES, (int) time);
  }

  /** The name of the state machine for which the command is; empty for the one without a name. */
  public static String machine(Buffer data) {
    return new EnvelopeHead().of(data).machine(data);
  }

  /** The command in an envelope. */
  public static Buffer command(Buffer data) {
    return new EnvelopeHead().of(data).command(data);
  }
}
