package io.rafty.vertx.session;

import io.vertx.core.buffer.Buffer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The part of an envelope before its command. It is copied out of the buffer once, because each access to a buffer is
 * checked, and every server reads every envelope. One object is used for many envelopes, one after the other.
 */
final class EnvelopeHead {

  static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

  /** With one more byte, for the length of a state machine's name. */
  private final byte[] bytes = new byte[Envelope.COMMAND + 1];
  private int length;

  /** Reads the next envelope. */
  EnvelopeHead of(Buffer data) {
    length = data.length();
    data.getBytes(0, Math.min(bytes.length, length), bytes, 0);
    return this;
  }

  /** Whether the bytes are an envelope. Otherwise, the other methods may return parts of the previous one. */
  boolean valid() {
    boolean known = switch (kind()) {
      case Envelope.PLAIN -> true;
      case Envelope.NUMBERED -> lowest() > 0 && number() < Envelope.LARGEST;
      case Envelope.KEYED -> number() == 1 && lowest() == 1;
      default -> false;
    };
    return known && length >= commandStart() && (!hasMachine() || nameLength() > 0);
  }

  String machine(Buffer data) {
    return hasMachine() ? data.getString(end() + 1, commandStart()) : "";
  }

  Buffer command(Buffer data) {
    return commandStart() == length ? Buffer.buffer() : data.slice(commandStart(), length);
  }

  /** A digest of the command and its state machine, which shows whether a key was used for another command. */
  long digest(Buffer data) {
    long digest = SessionId.digest(data.getBytes(end(), length)).getLong(0);
    return hasMachine() ? ~digest : digest;
  }

  private boolean hasMachine() {
    return (bytes[0] & Envelope.ADDRESSED) != 0;
  }

  private int end() {
    return kind() == Envelope.PLAIN ? Envelope.PLAIN_COMMAND : Envelope.COMMAND;
  }

  private int nameLength() {
    return Byte.toUnsignedInt(bytes[end()]);
  }

  private int commandStart() {
    return hasMachine() ? end() + 1 + nameLength() : end();
  }

  private long at(int position) {
    return (long) LONG.get(bytes, position);
  }

  private long sixBytesAt(int position) {
    return at(position) >>> 16;
  }

  byte kind() {
    return (byte) (bytes[0] & ~Envelope.ADDRESSED);
  }

  long time() {
    return sixBytesAt(Envelope.TIME);
  }

  long sessionHigh() {
    return at(Envelope.SESSION);
  }

  long sessionLow() {
    return at(Envelope.SESSION + Long.BYTES);
  }

  SessionId session() {
    return new SessionId(sessionHigh(), sessionLow());
  }

  long number() {
    return sixBytesAt(Envelope.NUMBER);
  }

  long lowest() {
    return number() - Short.toUnsignedInt((short) SHORT.get(bytes, Envelope.ABOVE_LOWEST));
  }

  long since() {
    return sixBytesAt(Envelope.SINCE);
  }

  long timeout() {
    return Integer.toUnsignedLong((int) INT.get(bytes, Envelope.TIMEOUT));
  }
}
