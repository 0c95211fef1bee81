package io.rafty.vertx.kv;

import io.rafty.vertx.Codec;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;

/**
 * The result of a {@link KvCommand}.
 *
 * @param status  the outcome
 * @param version the version of the key afterwards, {@link KvCommand#ABSENT} if it does not exist
 * @param value   the value after a successful read; otherwise empty
 */
public record KvResult(Status status, long version, Buffer value) {

  /** The outcome of a command. */
  public enum Status {
    /** The command was carried out. */
    OK,
    /** The command was carried out, and the key is new. */
    CREATED,
    /** The key does not exist. */
    NOT_FOUND,
    /** The key does not have the required version: nothing has changed. */
    CONDITION_FAILED,
    /** The command is not valid: nothing has changed. */
    BAD_COMMAND
  }

  /** The format of a result between servers. */
  public static final Codec<KvResult> CODEC = Codec.of(KvResult::encode, KvResult::decode);

  private static final byte FORMAT = 1;
  private static final int HEADER = 10;
  private static final Status[] STATUSES = Status.values();

  /** No value may be null. */
  public KvResult {
    Objects.requireNonNull(status, "status");
    Objects.requireNonNull(value, "value");
  }

  static KvResult of(Status status, long version) {
    return new KvResult(status, version, Buffer.buffer());
  }

  private Buffer encode() {
    return Buffer.buffer(HEADER + value.length())
      .appendByte(FORMAT).appendByte((byte) status.ordinal()).appendLong(version).appendBuffer(value);
  }

  private static KvResult decode(Buffer bytes) {
    if (bytes.length() < HEADER || bytes.getByte(0) != FORMAT) {
      throw new IllegalArgumentException("not a result of format " + FORMAT + ": " + bytes.length() + " bytes");
    }
    int status = bytes.getByte(1);
    if (status < 0 || status >= STATUSES.length) {
      throw new IllegalArgumentException("unknown status number " + status);
    }
    return new KvResult(STATUSES[status], bytes.getLong(2), bytes.slice(HEADER, bytes.length()));
  }
}
