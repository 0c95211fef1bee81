package io.rafty.vertx.transaction;

import io.vertx.core.buffer.Buffer;

/**
 * The answer to a query lacks the fields with {@code JsonIgnore}, except for Java callers, which may write it back.
 * They put a tab before the query. Servers of earlier releases skip that as white space, and send all fields.
 */
public final class QueryBytes {

  private static final byte ALL_FIELDS = '\t';

  private QueryBytes() {
  }

  /** The query for an answer with all fields. */
  public static Buffer askingForAllFields(Buffer query) {
    return Buffer.buffer(1 + query.length()).appendByte(ALL_FIELDS).appendBuffer(query);
  }

  public static boolean asksForAllFields(Buffer query) {
    return query.length() > 0 && query.getByte(0) == ALL_FIELDS;
  }
}
