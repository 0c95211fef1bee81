package io.rafty.vertx.internal.spi;

import io.vertx.core.buffer.Buffer;

/**
 * Marks queries whose result must include all fields. A query result normally omits the fields with {@code JsonIgnore},
 * but Java callers need them, since they may write the value back. Java callers therefore prefix the query with a tab.
 * The application's routes add a carriage return, to get the JSON of their response without decoding the result again.
 * Each server answers its own queries, so that marker never reaches another release.
 */
public final class AllFieldsMarker {

  private static final byte ALL_FIELDS = '\t';
  private static final byte RESPONSE = '\r';

  private AllFieldsMarker() {
  }

  /** Returns the query with the marker that requests all fields. */
  public static Buffer askingForAllFields(Buffer query) {
    return Buffer.buffer(1 + query.length()).appendByte(ALL_FIELDS).appendBuffer(query);
  }

  /** Returns the query with the marker that requests the JSON of an HTTP response. */
  public static Buffer askingForResponse(Buffer query) {
    return Buffer.buffer(2 + query.length()).appendByte(ALL_FIELDS).appendByte(RESPONSE).appendBuffer(query);
  }

  public static boolean asksForResponse(Buffer query) {
    return query.length() > 1 && asksForAllFields(query) && query.getByte(1) == RESPONSE;
  }

  public static boolean asksForAllFields(Buffer query) {
    return query.length() > 0 && query.getByte(0) == ALL_FIELDS;
  }
}
