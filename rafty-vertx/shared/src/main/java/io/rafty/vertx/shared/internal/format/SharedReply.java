package io.rafty.vertx.shared.internal.format;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The answer to a command or a query.
 *
 * @param number  the number that was asked for: a token, revision, counter, size or time
 * @param value   the current value, or the previous one
 * @param changes changes, entries or holders
 */
public record SharedReply(Status status, long number, Optional<Buffer> value, List<Change> changes) {

  /** How the request has ended. The ordinal is stored. */
  public enum Status {
    /** The request succeeded. */
    OK,
    /**
     * The request waits for a permit; {@code number} is its number, {@code value} a {@code Contention}. Or there are
     * more pages.
     */
    WAITING,
    /** The condition of the command does not hold: nothing was changed. */
    CONDITION_FAILED,
    /** The lease or request no longer exists: nothing was changed. */
    GONE,
    /** The request with this ticket, or a later one, was released or cancelled before: use a larger ticket. */
    RELEASED,
    /** The limit {@code number} of the option {@code value} is reached: nothing was changed. */
    FULL,
    /** Some of the changes were dropped, or the poll was ended. */
    LOST,
    /** The command or query cannot be decoded: nothing was changed. */
    BAD_COMMAND
  }

  private static final byte FORMAT = 1;
  /** The length of a reply without its value and its changes. */
  private static final int FIXED_BYTES = 18;

  public static SharedReply of(Status status) {
    return of(status, 0);
  }

  public static SharedReply of(Status status, long number) {
    return new SharedReply(status, number, Optional.empty(), List.of());
  }

  public static SharedReply full(String option, long limit) {
    return new SharedReply(Status.FULL, limit, Optional.of(Buffer.buffer(option)), List.of());
  }

  public Buffer encode() {
    Buffer out = Buffer.buffer(FIXED_BYTES + value.map(Buffer::length).orElse(0));
    out.appendByte(FORMAT).appendByte((byte) status.ordinal()).appendLong(number);
    Bytes.maybe(out, value).appendInt(changes.size());
    changes.forEach(change -> change.append(out));
    return out;
  }

  public static SharedReply decode(Buffer bytes) {
    Bytes.In in = new Bytes.In(bytes).ofFormat(FORMAT);
    Status status = in.oneOf(Status.values());
    long number = in.number();
    Optional<Buffer> value = in.maybe();
    List<Change> changes = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      changes.add(Change.read(in));
    }
    in.end();
    return new SharedReply(status, number, value, changes);
  }
}
