package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The ids of the collections in fields that this version has removed. Older entries still write to them. Only those
 * writes may be skipped: a write to any other unknown collection would be lost.
 */
public final class RemovedCollectionIds {

  /** A sparse bit set of the ids: each value holds the bits of 64 consecutive ids. */
  private final Map<Long, Long> ids = new TreeMap<>();
  private final Map<String, Long> dropped = new TreeMap<>();

  RemovedCollectionIds() {
  }

  /**
   * Skips the value of a removed field, and counts it in {@link #dropped}.
   *
   * @return true if the value is a collection, or a record of nothing but collections, and so is no value by itself
   */
  boolean drop(JsonParser in, String field, boolean hasIds) throws IOException {
    boolean isContainer = false;
    long elements = 0;
    if (in.hasToken(JsonToken.VALUE_NULL)) {
      return false;
    } else if (!hasIds) {
      in.skipChildren();
    } else if (in.hasToken(JsonToken.START_ARRAY)) {
      isContainer = true;
      addId(in);
      for (; in.nextToken() != JsonToken.END_ARRAY; elements++) {
        skip(in);
      }
    } else if (in.hasToken(JsonToken.START_OBJECT)) {
      isContainer = in.nextToken() != JsonToken.END_OBJECT;
      for (; !in.hasToken(JsonToken.END_OBJECT); in.nextToken()) {
        isContainer &= in.nextToken().isStructStart() && drop(in, field + "." + in.currentName(), true);
      }
    }
    dropped.merge(field, isContainer ? elements : 1, Long::sum);
    return isContainer;
  }

  /**
   * The number of values that were read for each removed field, such as {@code Customer.street}, and for the records
   * and collections in a removed record. A collection counts with its elements, and a map with its keys too.
   */
  public Map<String, Long> dropped() {
    return Collections.unmodifiableMap(dropped);
  }

  /** Skips the current value. Each array in it is a collection, and begins with its id. */
  void skip(JsonParser in) throws IOException {
    int depth = 0;
    for (JsonToken token = in.currentToken(); token != null; token = in.nextToken()) {
      depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      if (token == JsonToken.START_ARRAY) {
        addId(in);
      } else if (depth == 0) {
        return;
      }
    }
  }

  private void addId(JsonParser in) throws IOException {
    long id = in.nextLongValue(StoredCollection.NO_ID);
    ids.merge(id / Long.SIZE, 1L << id, (old, added) -> old | added);
  }

  boolean contains(long id) {
    return (ids.getOrDefault(id / Long.SIZE, 0L) & (1L << id)) != 0;
  }

  /** Forgets all ids. Called once all members have this version, because no later entry writes to a removed field. */
  public void forget() {
    ids.clear();
  }
}
