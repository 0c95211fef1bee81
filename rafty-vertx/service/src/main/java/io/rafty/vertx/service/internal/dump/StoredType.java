package io.rafty.vertx.service.internal.dump;

import com.fasterxml.jackson.core.JsonToken;
import io.rafty.vertx.service.internal.json.Schema;
import java.util.Set;

/** What is known about a value in a snapshot. Without a schema, that is only what its JSON shows. */
sealed interface StoredType {

  /** How a value is laid out. Each collection of {@code Service.create} is an array that begins with its id. */
  enum Layout {
    /** A value that is printed as it is stored. */
    SCALAR,
    /** A record, a subtype of a sealed interface, or any other JSON object. */
    OBJECT,
    /** An array without an id. */
    ARRAY,
    /** A collection of an unknown kind, which can only be printed as it is stored. */
    UNKNOWN_COLLECTION,
    /** A list or a queue. */
    LIST,
    SET,
    /** Alternating keys and values. */
    MAP,
    CELL,
    /** A string that contains a {@code JsonObject} or a {@code JsonArray}. */
    EMBEDDED_JSON;

    /** True if the reader must skip an id before the elements. */
    boolean hasId() {
      return this == LIST || this == SET || this == MAP || this == CELL;
    }
  }

  /** The layout of a value of this type that begins with the token. */
  Layout layoutAt(JsonToken token);

  /** The kind of the type in the schema; empty without a schema. */
  default String kind() {
    return "";
  }

  /** True if a command may write a value of this type as a JSON object or array. */
  default boolean isComposite() {
    return true;
  }

  /** The type of a field of an object. */
  default StoredType field(String name) {
    return this;
  }

  /** The type of the keys of a map. */
  default StoredType key() {
    return this;
  }

  /** The type of the elements of a collection, the values of a map, or the content of a cell. */
  default StoredType element() {
    return this;
  }

  /** True for a map that commands write as an object, and not as an array of entries. */
  default boolean hasStringKeys() {
    return false;
  }

  /** A value without a schema. */
  enum Unknown implements StoredType {
    /** Ordinary JSON, such as the state of {@code Service.of}. */
    PLAIN(Layout.ARRAY),
    /** A part of the state of {@code Service.create}. */
    WITH_IDS(Layout.UNKNOWN_COLLECTION);

    private final Layout ofArray;

    Unknown(Layout ofArray) {
      this.ofArray = ofArray;
    }

    @Override
    public Layout layoutAt(JsonToken token) {
      return token == JsonToken.START_OBJECT ? Layout.OBJECT : token == JsonToken.START_ARRAY ? ofArray : Layout.SCALAR;
    }
  }

  /**
   * A type that the schema describes. A snapshot may also contain fields that the schema lacks, because a leader may
   * store a new field before it has recorded the new schema.
   */
  record Declared(Schema schema, Schema.Node node) implements StoredType {

    /**
     * Returns the type at an index of the schema. An {@code Optional} is unwrapped, because it is stored as its
     * content.
     */
    static StoredType of(Schema schema, int type) {
      Schema.Node node = schema.types().get(type);
      return node.kind().equals(Schema.OPTIONAL) ? of(schema, node.members().get(0).type())
        : new Declared(schema, node);
    }

    @Override
    public Layout layoutAt(JsonToken token) {
      if (token == JsonToken.START_ARRAY) {
        return switch (node.kind()) {
          case Schema.LIST, Schema.DEQUE -> Layout.LIST;
          case Schema.SET -> Layout.SET;
          case Schema.MAP -> Layout.MAP;
          case Schema.CELL -> Layout.CELL;
          default -> Layout.UNKNOWN_COLLECTION;
        };
      }
      boolean isJson = node.kind().equals(Schema.JSON_OBJECT) || node.kind().equals(Schema.JSON_ARRAY);
      return isJson && token == JsonToken.VALUE_STRING ? Layout.EMBEDDED_JSON : Unknown.WITH_IDS.layoutAt(token);
    }

    @Override
    public String kind() {
      return node.kind();
    }

    @Override
    public boolean isComposite() {
      return isComposite(node);
    }

    private static boolean isComposite(Schema.Node type) {
      return !type.kind().equals(Schema.ENUM) && (!type.members().isEmpty()
        || Set.of(Schema.RECORD, Schema.SEALED, Schema.JSON_OBJECT, Schema.JSON_ARRAY).contains(type.kind()));
    }

    @Override
    public StoredType field(String name) {
      for (Schema.Member member : node.members()) {
        if (member.name().equals(name) && member.type() >= 0) {
          return of(schema, member.type());
        }
      }
      return Unknown.WITH_IDS;
    }

    @Override
    public StoredType key() {
      return argument(0);
    }

    @Override
    public StoredType element() {
      return argument(node.members().size() - 1);
    }

    @Override
    public boolean hasStringKeys() {
      return !isComposite(schema.types().get(node.members().get(0).type()));
    }

    private StoredType argument(int index) {
      return of(schema, node.members().get(index).type());
    }
  }
}
