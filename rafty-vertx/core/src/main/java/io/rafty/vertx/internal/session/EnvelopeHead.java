package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.vertx.core.buffer.Buffer;

/**
 * The part of an envelope before its command. One object is used for many envelopes, one after the other, and keeps
 * none of them in memory: the methods that need more than numbers take the buffer in which the envelope lies.
 */
final class EnvelopeHead {

  private boolean valid;
  private byte kind;
  /** Places in the buffer: the end of the numbers, the beginning of the command, and the end of the envelope. */
  private int address;
  private int command;
  private int end;
  private long time;
  private long sessionHigh;
  private long sessionLow;
  private long number;
  private long lowest;
  private long since;
  private long timeout;

  /** Reads the next envelope. */
  EnvelopeHead of(Buffer data) {
    return read(ArrayBackedBuffer.of(data), 0, data.length());
  }

  /** Reads the envelope of an entry, which lies in the buffer of the whole run. */
  EnvelopeHead of(EncodedEntryRange run, long index) {
    return read(run.memory(), run.start(index) + EncodedEntryRange.HEADER_BYTES - run.memory().start(),
      run.length(index));
  }

  private EnvelopeHead read(ArrayBackedBuffer bytes, int start, int length) {
    byte[] array = bytes.array();
    int at = bytes.start() + start;
    int first = length == 0 ? -1 : array[at];
    kind = (byte) (first & ~Envelope.ADDRESSED);
    int size = kind == Envelope.PLAIN ? Envelope.PLAIN_COMMAND : Envelope.COMMAND;
    boolean addressed = (first & Envelope.ADDRESSED) != 0;
    int name = addressed && length > size ? Byte.toUnsignedInt(array[at + size]) : 0;
    address = start + size;
    command = addressed ? address + 1 + name : address;
    end = start + length;
    valid = command <= end && (!addressed || name > 0);
    if (valid && kind == Envelope.PLAIN) {
      time = ((ArrayBackedBuffer.intAt(array, at) & 0xFFFFFFL) << 24) | (ArrayBackedBuffer.intAt(array,
        at + 3) & 0xFFFFFFL);
    } else if (valid) {
      time = ArrayBackedBuffer.longAt(array, at + Envelope.TIME) >>> 16;
      sessionHigh = ArrayBackedBuffer.longAt(array, at + Envelope.SESSION);
      sessionLow = ArrayBackedBuffer.longAt(array, at + Envelope.SESSION + Long.BYTES);
      long numbers = ArrayBackedBuffer.longAt(array, at + Envelope.NUMBER);
      number = numbers >>> 16;
      lowest = number - (numbers & 0xFFFF);
      since = ArrayBackedBuffer.longAt(array, at + Envelope.SINCE) >>> 16;
      timeout = Integer.toUnsignedLong(ArrayBackedBuffer.intAt(array, at + Envelope.TIMEOUT));
      valid = kind == Envelope.NUMBERED ? lowest > 0 && number < Envelope.LARGEST
        : kind == Envelope.KEYED && number == 1 && lowest == 1;
    }
    return this;
  }

  /** Whether the bytes are an envelope. What it does not have, the other methods return of an earlier one. */
  boolean valid() {
    return valid;
  }

  String machine(Buffer data) {
    return command > address ? data.getString(address + 1, command) : "";
  }

  /** For a {@link TransactionEntry}, the name of its state machine without the prefix. */
  String transactionalMachine(Buffer data) {
    int name = address + 1 + TransactionEntry.PREFIX.length();
    return command > name ? data.getString(name, command) : "";
  }

  /** True for the envelope of a {@link TransactionEntry}. No other name has a colon. */
  boolean isTransaction(Buffer data) {
    int colon = address + TransactionEntry.PREFIX.length();
    return command > colon && data.getByte(colon) == ':';
  }

  /** The name with its length; empty if there is none. */
  byte[] address(Buffer data) {
    return data.getBytes(address, command);
  }

  Buffer command(Buffer data) {
    return command == end ? Buffer.buffer() : data.slice(command, end);
  }

  int commandStart() {
    return command;
  }

  int end() {
    return end;
  }

  /** A digest of the command and its state machine, which shows whether a key was used for another command. */
  long digest(Buffer data) {
    long digest = SessionId.digest(data.getBytes(address, end)).getLong(0);
    return command > address ? ~digest : digest;
  }

  SessionId session() {
    return new SessionId(sessionHigh, sessionLow);
  }

  byte kind() {
    return kind;
  }

  long time() {
    return time;
  }

  long sessionHigh() {
    return sessionHigh;
  }

  long sessionLow() {
    return sessionLow;
  }

  long number() {
    return number;
  }

  long lowest() {
    return lowest;
  }

  long since() {
    return since;
  }

  long timeout() {
    return timeout;
  }
}
