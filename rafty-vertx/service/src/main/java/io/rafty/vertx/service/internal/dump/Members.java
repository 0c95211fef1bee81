package io.rafty.vertx.service.internal.dump;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.rafty.vertx.service.internal.dump.StoredType.Layout;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Steps through the fields of a stored object, or the entries or elements of a stored collection. */
final class Members {

  /**
   * One member. The parser is at the first token of its value, unless the member is an element of a set.
   *
   * @param segment its name in a path: the name of a field, an index, or the text or JSON of a key or a set's element
   * @param key     the JSON of a map's key, or of a set's element; null for any other member
   * @param type    the type of its value; null for an element of a set, which has no value beside its key
   */
  record Member(String segment, @Nullable String key, @Nullable StoredType type) {
  }

  private final JsonParser in;
  private final StoredType type;
  private final Layout layout;
  private final boolean readsEntries;
  private long index;
  private boolean isInEntry;

  /** The parser must be at the first token of the object or collection. */
  Members(JsonParser in, StoredType type) throws IOException {
    this(in, type, false);
  }

  /**
   * With {@code readsEntries}, an array of objects with the fields {@code key} and {@code value} is read as a map.
   * {@code Service.of} stores a map in that form if its keys are records. The members of any other array are then only
   * good for being skipped.
   */
  Members(JsonParser in, StoredType type, boolean readsEntries) throws IOException {
    this.in = in;
    this.readsEntries = readsEntries;
    this.type = type;
    this.layout = type.layoutAt(in.currentToken());
    if (layout.hasId()) {
      in.nextToken();
    }
  }

  /** Returns null at the end. The value of the previous member must have been read or skipped. */
  @Nullable Member next() throws IOException {
    while (isInEntry && in.nextToken() != JsonToken.END_OBJECT) {
      in.skipChildren();
    }
    isInEntry = false;
    if (in.nextToken().isStructEnd()) {
      return null;
    } else if (readsEntries && in.currentToken() == JsonToken.START_OBJECT) {
      return entry();
    } else if (layout == Layout.OBJECT) {
      String name = in.currentName();
      in.nextToken();
      return new Member(name, null, type.field(name));
    } else if (layout != Layout.MAP && layout != Layout.SET) {
      return new Member(Long.toString(index++), null, type.element());
    }
    String text = type.key().layoutAt(in.currentToken()) == Layout.SCALAR ? in.getText() : null;
    String key = ValueConverter.toText(in, type.key());
    if (layout == Layout.MAP) {
      in.nextToken();
    }
    return new Member(text == null ? key : text, key, layout == Layout.MAP ? type.element() : null);
  }

  private Member entry() throws IOException {
    String position = Long.toString(index++);
    if ("key".equals(in.nextFieldName())) {
      in.nextToken();
      String key = ValueConverter.toText(in, type);
      if ("value".equals(in.nextFieldName())) {
        in.nextToken();
        isInEntry = true;
        return new Member(key, key, type);
      }
    }
    isInEntry = in.currentToken() != JsonToken.END_OBJECT;
    return new Member(position, null, type);
  }
}
