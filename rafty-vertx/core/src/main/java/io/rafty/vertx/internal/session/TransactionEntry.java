package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.spi.LeaderExecutedStateMachine;
import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * The log entry that replaces a command for a {@link LeaderExecutedStateMachine}. It uses the envelope of that command,
 * with {@link #PREFIX} before the name of the state machine. Applications cannot use such a name, so no caller can
 * submit writes directly, and a release without transactions stops at the entry.
 *
 * <p>The bytes are a format number, the predecessor, the digest if the envelope has a key, the length of the answer or
 * -1, the answer, and the writes.
 *
 * @param predecessor the index of the last entry whose writes the handler has seen. This entry has no effect unless
 *                    that is the last entry that took effect. The index needs no term, because the log before this
 *                    entry never changes
 * @param digest      the digest of the original command, for checking its idempotency key
 * @param answer      empty if the command is a duplicate, which gets the answer that is stored in its session
 */
@SuppressWarnings("ArrayRecordComponent") // records of this type are never compared
record TransactionEntry(long predecessor, long digest, Optional<Answer> answer, byte[] writes) {

  static final String PREFIX = "tx:";

  /** The maximum number of bytes that an entry needs in addition to the result and the writes. */
  static final int MAX_OVERHEAD_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES + 1 + PREFIX.length();

  private static final byte FORMAT = 1;

  Buffer toBuffer(boolean keyed) {
    int lengthAt = lengthPosition(keyed);
    byte[] answerBytes = answer.isPresent() ? answer.get().bytes() : new byte[0];
    int writesAt = lengthAt + Integer.BYTES + answerBytes.length;
    byte[] bytes = new byte[writesAt + writes.length];
    bytes[0] = FORMAT;
    ArrayBackedBuffer.putLong(bytes, 1, predecessor);
    if (keyed) {
      ArrayBackedBuffer.putLong(bytes, 1 + Long.BYTES, digest);
    }
    ArrayBackedBuffer.putInt(bytes, lengthAt, answer.isPresent() ? answerBytes.length : -1);
    System.arraycopy(answerBytes, 0, bytes, lengthAt + Integer.BYTES, answerBytes.length);
    System.arraycopy(writes, 0, bytes, writesAt, writes.length);
    return Buffer.buffer(bytes);
  }

  private static int lengthPosition(boolean keyed) {
    return 1 + (keyed ? 2 : 1) * Long.BYTES;
  }

  /** Reads the bytes between two positions of a buffer. */
  static TransactionEntry read(ArrayBackedBuffer memory, int from, int to, boolean keyed) {
    byte[] bytes = memory.array();
    int start = memory.start() + from;
    if (bytes[start] != FORMAT) {
      throw new OutdatedServerException("this server needs a newer release of rafty-vertx",
        new IllegalArgumentException("the entry has the format " + bytes[start]));
    }
    int answerAt = start + lengthPosition(keyed) + Integer.BYTES;
    int length = ArrayBackedBuffer.intAt(bytes, answerAt - Integer.BYTES);
    int writesAt = answerAt + Math.max(0, length);
    Objects.checkFromToIndex(answerAt, writesAt, memory.start() + to);
    return new TransactionEntry(ArrayBackedBuffer.longAt(bytes, start + 1),
      keyed ? ArrayBackedBuffer.longAt(bytes, start + 1 + Long.BYTES) : 0,
      length < 0 ? Optional.empty() : Optional.of(Answer.of(Arrays.copyOfRange(bytes, answerAt, writesAt))),
      Arrays.copyOfRange(bytes, writesAt, memory.start() + to));
  }
}
