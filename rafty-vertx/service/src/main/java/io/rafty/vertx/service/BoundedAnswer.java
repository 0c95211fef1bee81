package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import java.io.InputStream;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes or decodes the result of one query or route, and stops as soon as that takes too much memory. An
 * answer above its limit fails permanently. An answer that does not fit right now, because of other data on the heap,
 * is rejected as overloaded, so that its caller retries. The limits never depend on a measurement of the heap, because
 * that includes garbage.
 */
final class BoundedAnswer {

  /** Up to this size, an answer is decoded in a faster way, which makes several copies of it. */
  private static final int SMALL_BYTES = 64 << 10;
  /** The heap is checked each time that a large answer has grown by this much. */
  private static final int CHECK_BYTES = 256 << 10;
  /** The heap that a decoded value takes besides its text: the header of an object or array, and a reference to it. */
  private static final int VALUE_OVERHEAD_BYTES = 24;
  /**
   * How many bytes parsing needs for each byte of a JSON string. The parser holds the text as chars and in a builder
   * until the String exists. Both copies are twice as large if the text has characters outside Latin-1.
   */
  private static final int TEXT_COPIES = 3;
  private static final int WIDE_TEXT_COPIES = 5;
  /** No answer can be larger, because the length of a {@code Buffer} is an int. */
  private static final long MAX_BYTES = Integer.MAX_VALUE - (1 << 20);

  private final HeapUsage heap;
  private final OptionalLong chosenLimit;
  private final @Nullable Query<?> query;
  private HeapUsage.@Nullable Answer counted;
  /** The size of the JSON, plus the estimated size of any objects that were decoded from it. */
  private long heapBytes;
  private long checkedBytes;
  private @Nullable RaftException failure;
  /** True if the measurement of the heap has stopped this answer, although the other answers have left room for it. */
  private boolean isHeapFull;

  /** {@code query} is null if the answer is the result of a route's function instead of a query. */
  BoundedAnswer(HeapUsage heap, OptionalLong chosenLimit, @Nullable Query<?> query) {
    this.heap = heap;
    this.chosenLimit = chosenLimit;
    this.query = query;
  }

  Buffer encode(TypeSerializer serializer, @Nullable Object value, TypeSerializer.Rules rules) {
    Json.Writing writing = out -> serializer.write(out, value, rules);
    return Objects.requireNonNull(
      run(() -> Json.encodeLarge(writing, this::written), () -> Json.measure(writing, this::written)));
  }

  @Nullable Object decode(TypeSerializer serializer, Buffer json) {
    TypeSerializer.Rules rules = TypeSerializer.Rules.LENIENT;
    if (json.length() <= SMALL_BYTES) {
      return Json.decode(serializer, json, rules);
    }
    Input input = new Input(json);
    return run(() -> Json.read(input, in -> Json.next(in, serializer, rules)), input::skipRest);
  }

  /**
   * A heap may stay full, and callers would then retry an answer above its limit forever. So {@code limitCheck} then
   * compares the whole answer with its limit, without keeping any of it.
   */
  private <T> @Nullable T run(Supplier<@Nullable T> work, Runnable limitCheck) {
    try {
      return work.get();
    } catch (RuntimeException thrown) {
      if (failure == null) {
        throw thrown;
      }
    } finally {
      if (counted != null) {
        counted.close();
      }
    }
    if (isHeapFull) {
      try {
        limitCheck.run();
      } catch (RuntimeException ignored) {
        // it has replaced the failure if the answer is too large
      }
    }
    // not the exception that was caught, because a serializer may have wrapped the failure
    throw failure;
  }

  private void written(int bytes) {
    heapBytes = bytes;
    if (bytes > SMALL_BYTES || chosenLimit.isPresent()) {
      long limit = Math.min(MAX_BYTES,
        chosenLimit.isEmpty() ? heap.defaultAnswerLimit() : Math.min(chosenLimit.getAsLong(), heap.answerRoom()));
      if (bytes > limit) {
        throw fail(tooLarge(" is larger than its limit of " + limit + " bytes"));
      }
      checkHeap();
    }
  }

  private void checkHeap() {
    if (heapBytes - checkedBytes < CHECK_BYTES) {
      return;
    }
    checkedBytes = heapBytes;
    counted = counted == null ? heap.newAnswer() : counted;
    if (heapBytes > heap.answerRoom()) {
      throw fail(tooLarge(" needs more than its limit of " + heap.answerRoom() + " bytes of heap to be decoded"));
    } else if (!isHeapFull && !counted.resize(heapBytes)) {
      // other answers soon go away, and rejecting must stay cheap while they overload the server
      isHeapFull = heap.answerBytes() <= heap.answerRoom();
      throw fail(new RejectedException(RejectedException.Reason.OVERLOADED, "the heap has no room for " + subject()
        + " now, which needs at least " + heapBytes + " bytes: retry later. If this persists, read one page at a time,"
        + " or restart the servers one at a time with a larger heap"));
    }
  }

  private CommandFailedException tooLarge(String how) {
    return new CommandFailedException(CommandFailedException.ANSWER_TOO_LARGE, subject() + how
      + ": use paging, and return one page at a time");
  }

  private String subject() {
    return query == null ? "the response" : "the answer to the query " + query.getClass().getSimpleName();
  }

  private RaftException fail(RaftException why) {
    failure = why;
    return why;
  }

  /** Streams JSON without copying it, and estimates the heap that the objects decoded from the stream take. */
  private final class Input extends InputStream {

    private static final int SKIPPED_BYTES = 8 << 10;

    private final Buffer json;
    private int position;
    private boolean isInText;
    private boolean isEscaped;
    private boolean isWide;
    private long textBytes;
    /** The most memory that the copies of a single text have taken. */
    private long copyBytes;

    private Input(Buffer json) {
      this.json = json;
      heapBytes = json.length();
    }

    @Override
    public int read() {
      byte[] single = new byte[1];
      return read(single, 0, 1) < 0 ? -1 : single[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int from, int length) {
      if (position == json.length()) {
        return -1;
      }
      int count = Math.min(length, json.length() - position);
      json.getBytes(position, position + count, bytes, from);
      position += count;
      long copiesBefore = copyBytes;
      int values = scan(bytes, from, from + count);
      heapBytes += copyBytes - copiesBefore + count + (long) VALUE_OVERHEAD_BYTES * values;
      checkHeap();
      return count;
    }

    /** Completes the estimate without decoding anything. */
    private void skipRest() {
      byte[] discarded = new byte[SKIPPED_BYTES];
      while (position < json.length()) {
        read(discarded, 0, discarded.length);
      }
    }

    /**
     * Scans JSON bytes to update {@link #copyBytes}. Returns the number of commas outside strings, as an estimate of
     * the number of values.
     */
    private int scan(byte[] bytes, int from, int to) {
      int values = 0;
      for (int i = from; i < to; i++) {
        if (bytes[i] == '"' && !isEscaped) {
          isInText = !isInText;
          isWide = false;
          textBytes = 0;
        } else if (isInText) {
          isWide |= bytes[i] < 0;
          isEscaped = bytes[i] == '\\' && !isEscaped;
          copyBytes = Math.max(copyBytes, ++textBytes * (isWide ? WIDE_TEXT_COPIES : TEXT_COPIES));
        } else if (bytes[i] == ',') {
          values++;
        }
      }
      return values;
    }
  }
}
