package io.rafty.vertx.transaction;

import io.vertx.core.buffer.Buffer;

/**
 * Marks queries whose result must include all fields. A query result normally omits the fields with {@code JsonIgnore},
 * but Java callers need them, since they may write the value back. Java callers therefore prefix the query with a tab.
 */
public final class AllFieldsMarker {

  private static final byte ALL_FIELDS = '\t';

  private AllFieldsMarker() {
  }

  /** Returns the query with the marker that requests all fields. */
  public static Buffer askingForAllFields(Buffer query) {
    return Buffer.buffer(1 + query.length()).appendByte(ALL_FIELDS).appendBuffer(query);
  }

  public static boolean asksForAllFields(Buffer query) {
    return query.length() > 0 && query.getByte(0) == ALL_FIELDS;
  }
}
