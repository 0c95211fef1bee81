package io.rafty.vertx.service.internal.json;

import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of a stored value that its constructor or codec rejects. The serializers treat it like that value, so
 * snapshots still contain it, and log entries still reach the collections within it. Handlers never get it.
 */
public final class UnreadableValue {

  private final Class<?> type;
  /** The field values of a record. For a value with a codec, the only element is its stored text. */
  private final @Nullable Object[] fields;
  /** False for a field that is not stored, and whose default value could not be computed. */
  private final boolean[] present;
  private final String reason;
  private final RuntimeException cause;

  UnreadableValue(Class<?> type, @Nullable Object[] fields, boolean[] present, String reason, RuntimeException cause) {
    this.type = type;
    this.fields = fields;
    this.present = present;
    this.reason = reason;
    this.cause = cause;
  }

  static UnreadableValue ofText(Class<?> type, String text, RuntimeException cause) {
    return new UnreadableValue(type, new Object[] {text}, new boolean[] {true}, "the codec of " + type.getSimpleName()
      + " throws " + cause.getClass().getName(), cause);
  }

  /** Returns the value itself, or the content of its {@code Optional}, if that is unreadable; otherwise null. */
  public static @Nullable UnreadableValue in(@Nullable Object value) {
    return value instanceof UnreadableValue unreadable ? unreadable
      : value instanceof Optional<?> optional ? in(optional.orElse(null)) : null;
  }

  /**
   * Returns the placeholder for an enclosing record, which is unreadable because one of its field values contains this
   * value.
   */
  public UnreadableValue enclosedBy(ObjectSerializer record, @Nullable Object[] values) {
    boolean[] all = new boolean[values.length];
    Arrays.fill(all, true);
    return new UnreadableValue(record.type(), values, all, reason, cause);
  }

  /**
   * Returns a copy that shares the other value's exception if both have the same reason, so that a million values do
   * not keep a million stack traces.
   */
  public UnreadableValue sharingCause(UnreadableValue other) {
    return reason.equals(other.reason) ? new UnreadableValue(type, fields, present, other.reason, other.cause) : this;
  }

  Class<?> type() {
    return type;
  }

  @Nullable Object field(int index) {
    return fields[index];
  }

  boolean hasField(int index) {
    return present[index];
  }

  /**
   * Names the constructor or codec that has failed, and the class of its exception. The exception's message is left
   * out, because it may contain application data.
   */
  public String reason() {
    return reason;
  }

  public RuntimeException cause() {
    return cause;
  }
}
