package io.rafty.vertx.session;

import io.rafty.vertx.transaction.TransactionalMachine;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * What the log has instead of a command for a {@link TransactionalMachine}. It is in the envelope of that command, but
 * for a state machine whose name has {@link #PREFIX}. No application can use such a name, so no caller can send writes,
 * and a release without transactions stops at the entry.
 *
 * <p>The bytes are a format number, the predecessor, the digest if the envelope has a key, the length of the answer or
 * -1, the answer, and the writes.
 *
 * @param predecessor the index of the last entry whose writes the handler has seen. The entry is void unless that is
 *                    the last entry that took effect. In the log before this entry, an index names one entry forever
 * @param digest      that of the original command, for its idempotency key
 * @param answer      empty if the command is a duplicate, which gets the answer that its session has kept
 */
@SuppressWarnings("ArrayRecordComponent") // it is never compared
record TransactionEntry(long predecessor, long digest, Optional<Answer> answer, byte[] writes) {

  static final String PREFIX = "tx:";

  /** The maximum that an entry adds to the result and the writes. */
  static final int MAX_OVERHEAD_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES + 1 + PREFIX.length();

  private static final byte FORMAT = 1;

  Buffer toBuffer(boolean keyed) {
    Buffer bytes = Buffer.buffer(MAX_OVERHEAD_BYTES + answer.map(Answer::length).orElse(0) + writes.length)
      .appendByte(FORMAT).appendLong(predecessor);
    if (keyed) {
      bytes.appendLong(digest);
    }
    bytes.appendInt(answer.map(Answer::length).orElse(-1));
    answer.map(Answer::bytes).ifPresent(bytes::appendBytes);
    return bytes.appendBytes(writes);
  }

  /** Reads the bytes between two positions. */
  static TransactionEntry read(Buffer bytes, int start, int end, boolean keyed) {
    if (bytes.getByte(start) != FORMAT) {
      throw new OutdatedException("this server needs a newer release of rafty-vertx",
        new IllegalArgumentException("the entry has the format " + bytes.getByte(start)));
    }
    int lengthAt = start + 1 + (keyed ? 2 : 1) * Long.BYTES;
    int length = bytes.getInt(lengthAt);
    int writesAt = lengthAt + Integer.BYTES + Math.max(0, length);
    return new TransactionEntry(bytes.getLong(start + 1), keyed ? bytes.getLong(start + 1 + Long.BYTES) : 0,
      length < 0 ? Optional.empty() : Optional.of(Answer.of(bytes.getBytes(writesAt - length, writesAt))),
      bytes.getBytes(writesAt, end));
  }
}
