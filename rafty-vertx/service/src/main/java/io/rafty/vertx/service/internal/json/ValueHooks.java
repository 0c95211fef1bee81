package io.rafty.vertx.service.internal.json;

import org.jspecify.annotations.Nullable;

/** Adjusts how values are read and written, where that depends on whether they are new or already committed. */
public interface ValueHooks {

  /**
   * The default hooks: constructors and codecs may change or reject a value, and equal elements of a set are merged.
   */
  ValueHooks NONE = new ValueHooks() { };

  /**
   * The hooks for writing a new value, and for reading a stored event or timer, which is delivered only once. Both fail
   * instead of dropping a part.
   */
  ValueHooks LOSSLESS = lossless(false);

  /** The hooks for an event or timer that is about to be logged. Reading it must return exactly what was written. */
  ValueHooks UNCHANGED = lossless(true);

  /**
   * True if reading must fail at an unknown field, or at an element or key that would be merged with another. Writing
   * then fails at a value in a field whose version is not reached.
   */
  default boolean rejectsLoss() {
    return false;
  }

  /** True if reading must fail when a constructor or a codec changes a value. */
  default boolean rejectsChange() {
    return false;
  }

  /** True if a {@code JsonObject} of the state is written with its fields sorted by name. */
  default boolean sortsJsonFields() {
    return false;
  }

  /** True if a sorted set or map of a result is read in its written order, even if a custom comparator gave it that. */
  default boolean keepsAnyOrder() {
    return false;
  }

  /** Returns the value that a response shows for a field, given the value that its class shows. */
  default @Nullable Object shown(ObjectSerializer.Part field, Object owner, @Nullable Object value) {
    return value;
  }

  /**
   * Called when a constructor or a codec has thrown an exception. Either throws, or returns a placeholder for the
   * value.
   */
  default Object rejected(UnreadableValue value) {
    throw value.cause();
  }

  /** Called when a constructor has created a record from these values. Returns the record, or a replacement for it. */
  default Object constructed(ObjectSerializer type, @Nullable Object[] values, Object record) {
    return record;
  }

  /**
   * Creates hooks that make reading fail instead of losing data. If {@code unchanged} is true, reading also fails when
   * a constructor or codec changes a value.
   */
  private static ValueHooks lossless(boolean unchanged) {
    return new ValueHooks() {
      @Override
      public boolean rejectsLoss() {
        return true;
      }

      @Override
      public boolean rejectsChange() {
        return unchanged;
      }

      @Override
      public Object rejected(UnreadableValue value) {
        throw new RereadException(value.reason(), value.cause());
      }
    };
  }
}
