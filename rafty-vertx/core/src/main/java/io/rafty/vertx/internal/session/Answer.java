package io.rafty.vertx.internal.session;

import io.rafty.vertx.CommandFailedException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The answer to an envelope: one byte for the outcome, then the result of the command. Immutable. */
public final class Answer {

  /** The outcome of an envelope. */
  public enum Kind {
    /** The command was applied, now or earlier. The result follows. */
    RESULT,
    /** Not applied now. It may have been applied earlier, in a session that the cluster has forgotten. */
    EXPIRED,
    /** The command was applied earlier, or is too late to be applied; its result is no longer known. */
    FORGOTTEN,
    /** Not applied: the key was used for another command. */
    REUSED,
    /** Not applied: the envelope cannot be read. */
    MALFORMED,
    /** The state machine has rejected the command. The reason follows. */
    FAILED
  }

  /** The longest reason for a rejection that is stored, in characters. */
  private static final int MAX_REASON = 500;

  /** No reason contains it, since messages are printable. A release without codes shows it as a part of the reason. */
  private static final char BEFORE_CODE = 0;

  /** Precedes a status of three digits at the end of the reason, unless the refusal has its usual status. */
  private static final char BEFORE_STATUS = 1;
  private static final Pattern STATUS = Pattern.compile(BEFORE_STATUS + "(4[0-9]{2})$");
  private static final Kind[] KINDS = Kind.values();

  /** Replaces an answer that is not known, or no longer known. */
  public static final Answer FORGOTTEN = of(Kind.FORGOTTEN);

  /** The answer with an empty result. */
  public static final Answer EMPTY = of(Kind.RESULT);

  /** The entry of a transaction has had no effect, so its leader evaluates the command again. No caller gets this. */
  public static final Answer VOID = new Answer(new byte[0]);

  private static final Future<Answer> NOTHING = Future.succeededFuture(EMPTY);

  private final byte[] bytes;

  private Answer(byte[] bytes) {
    this.bytes = bytes;
  }

  /** The answer with a result of the state machine; without one, the result is empty. */
  static Future<Answer> given(@Nullable Buffer result) {
    int length = result == null ? 0 : result.length();
    if (length == 0) {
      return NOTHING;
    }
    byte[] bytes = new byte[1 + length];
    result.getBytes(0, length, bytes, 1);
    return Future.succeededFuture(new Answer(bytes));
  }

  static Answer of(Kind kind) {
    return new Answer(new byte[] {(byte) kind.ordinal()});
  }

  /** The answer with these bytes, which must not change any more. */
  static Answer of(byte[] bytes) {
    return new Answer(bytes);
  }

  /** An answer without bytes, which differs from all others: see {@link StateMachineApplyBatch}. */
  static Answer standIn() {
    return new Answer(new byte[0]);
  }

  /** The answer to a command that the state machine has refused. */
  public static Answer failed(CommandFailedException failure) {
    String why = Objects.requireNonNullElse(failure.getMessage(), "");
    return read(of(Kind.FAILED).toBuffer().appendString(why.substring(0, Math.min(why.length(), MAX_REASON)))
      .appendString(failure.status() == 422 || failure.status() == 500 ? "" : "" + BEFORE_STATUS + failure.status())
      .appendString(failure.code().isEmpty() ? "" : BEFORE_CODE + failure.code()));
  }

  /** Stands in for a result that is too large for its caller. */
  public static Answer withheld(String why) {
    return read(FORGOTTEN.toBuffer().appendString(why));
  }

  /** The answer to a command that was first sent before that entry, and may have been applied since. */
  public static Answer expired(long index) {
    return read(of(Kind.EXPIRED).toBuffer().appendLong(index));
  }

  /** The answer that a leader has sent, or a snapshot has kept. */
  public static Answer read(Buffer bytes) {
    return new Answer(bytes.getBytes());
  }

  public Buffer toBuffer() {
    return Buffer.buffer(bytes);
  }

  /** The bytes, which must not be changed. */
  byte[] bytes() {
    return bytes;
  }

  /** The number of bytes. */
  public int length() {
    return bytes.length;
  }

  /** The outcome of the envelope. */
  public Kind kind() {
    int ordinal = bytes.length == 0 ? KINDS.length : Byte.toUnsignedInt(bytes[0]);
    return ordinal < KINDS.length ? KINDS[ordinal] : Kind.MALFORMED;
  }

  /** For {@link Kind#RESULT}, the result. It is a copy, since the answer itself may be returned again. */
  public Buffer result() {
    return bytes.length == 1 ? Buffer.buffer() : Buffer.buffer(bytes.length - 1)
      .appendBytes(bytes, 1, bytes.length - 1);
  }

  /** For {@link Kind#FAILED}, the exception with which the state machine has rejected the command. */
  public CommandFailedException failure() {
    String text = result().toString();
    int end = text.indexOf(BEFORE_CODE);
    String code = end < 0 ? "" : text.substring(end + 1);
    String why = end < 0 ? text : text.substring(0, end);
    Matcher status = STATUS.matcher(why);
    return status.find() ? new CommandFailedException(Integer.parseInt(status.group(1)), code,
      why.substring(0, status.start())) : new CommandFailedException(code, why);
  }

  /** For {@link Kind#EXPIRED}, the index of that entry. Everything that was forgotten was applied before it. */
  public long index() {
    return bytes.length == 1 + Long.BYTES ? result().getLong(0) : 0;
  }
}
