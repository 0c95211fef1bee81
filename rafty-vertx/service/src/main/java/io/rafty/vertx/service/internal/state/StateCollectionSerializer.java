package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.KeyOrder;
import io.rafty.vertx.service.internal.json.RereadException;
import io.rafty.vertx.service.internal.json.RoundTripCopy;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import io.rafty.vertx.service.internal.json.UnreadableValue;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The type of one collection or cell in the state. It is stored as an array: its id, then its elements, or its
 * alternating keys and values. A number instead of the array is the id of a collection that an entry moves.
 */
final class StateCollectionSerializer implements TypeSerializer {

  /** The interfaces that a field may be declared with. */
  enum Kind { MAP, SET, LIST, DEQUE, CELL }

  private static final Pattern IMMUTABLE = Pattern.compile("java\\.util\\.(ImmutableCollections\\$|Collections\\$"
    + "(Unmodifiable|Empty|Singleton)).*|com\\.google\\.common\\.collect\\.\\w*Immutable.*");

  private static final ClassValue<Boolean> IMMUTABLE_CLASSES = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      return IMMUTABLE.matcher(type.getName()).matches();
    }
  };

  private final StateStore store;
  private final Kind kind;
  private final String field;
  private final List<Type> arguments;
  /** The keys of a map, or the elements of a set. */
  private final TypeSerializer key;
  private final TypeSerializer element;
  /** The serializer of the same type for plain JSON, which is also the format of a backup of {@code Service.of}. */
  private final TypeSerializer plain;
  /** The order of the keys; null unless the collection is a map or a set. */
  private final @Nullable KeyOrder order;
  /** True if the field is declared in a Kotlin class. Kotlin's default maps and sets keep insertion order. */
  private final boolean ofKotlin;
  private final boolean declaredReadOnly;
  private final boolean rejectsTies;
  /**
   * Whether the keys or elements contain a mutable value. It is computed at the first use, because the serializers are
   * not complete before then.
   */
  private @Nullable Boolean copiesValues;
  /** Like {@link #copiesValues}, it is computed at the first use. */
  private @Nullable Boolean isReadOnly;
  /**
   * Whether the enclosing record's constructor kept the given collection, instead of copying it, when it was last
   * called. This affects only what a leader logs.
   */
  private boolean keptByConstructor;

  /** Creates the serializer; {@code parts} are the serializers of the type arguments. */
  StateCollectionSerializer(StateStore store, Kind kind, String field, List<Type> arguments, List<TypeSerializer> parts,
                            TypeSerializer plain, boolean declaredSorted, TypeSerializers serializers) {
    this.store = store;
    this.kind = kind;
    this.field = field;
    this.arguments = arguments;
    this.key = parts.get(0);
    this.element = parts.get(parts.size() - 1);
    this.plain = plain;
    this.order = kind == Kind.MAP || kind == Kind.SET ? serializers.order(arguments.get(0), key) : null;
    this.ofKotlin = serializers.isInKotlinClass();
    this.declaredReadOnly = serializers.isInReadOnlyCollection();
    this.rejectsTies = order != null && !order.isExact() && !declaredSorted;
  }

  StateStore store() {
    return store;
  }

  Kind kind() {
    return kind;
  }

  String field() {
    return field;
  }

  TypeSerializer key() {
    return key;
  }

  TypeSerializer element() {
    return element;
  }

  /** The order of a map or set. */
  KeyOrder order() {
    return Objects.requireNonNull(order);
  }

  BTreeMap newTree() {
    return new BTreeMap(order().comparator());
  }

  boolean isOfKotlin() {
    return ofKotlin;
  }

  /** True if Kotlin declares this collection, and all collections within it, as read-only. */
  boolean isReadOnly() {
    if (isReadOnly == null) {
      isReadOnly = !contains(each -> each instanceof StateCollectionSerializer nested && !nested.declaredReadOnly);
    }
    return isReadOnly;
  }

  boolean copiesValues() {
    if (copiesValues == null) {
      copiesValues = contains(TypeSerializer::isMutableValue);
    }
    return copiesValues;
  }

  ElementTransfer transfer() {
    return store.transfer();
  }

  /**
   * True if writing a key that compares as equal to a different stored key is probably a mistake, because the field is
   * not declared as sorted.
   */
  boolean rejectsTies() {
    return rejectsTies;
  }

  private @Nullable Object isolatedElement(@Nullable Object value) {
    return value == null ? null : element.isolate(value);
  }

  /**
   * Copies the mutable values in an immutable collection that a constructor has created. A view needs no copy, because
   * it copies each element when the element is read.
   */
  @Override
  public Object isolate(Object value) {
    if (!copiesValues() || value instanceof StoredCollection.View || !isImmutable(value)) {
      return value;
    } else if (kind == Kind.LIST) {
      return ((List<?>) value).stream().<@Nullable Object>map(this::isolatedElement).toList();
    }
    NavigableMap<Object, @Nullable Object> tree = new TreeMap<>(order().comparator());
    if (kind == Kind.SET) {
      ((Set<?>) value).forEach(each -> tree.put(key.isolate(each), true));
    } else {
      ((Map<?, ?>) value).forEach((name, each) -> tree.put(key.isolate(name), isolatedElement(each)));
    }
    if (tree.size() < elementsOf(value).size()) {
      throw mergedKeys();
    }
    return kind == Kind.SET ? Collections.unmodifiableNavigableSet(tree.navigableKeySet())
      : Collections.unmodifiableNavigableMap(tree);
  }

  @Override
  public int compare(Object one, Object other) {
    return kind == Kind.CELL ? plain.compareNullable(((Supplier<?>) one).get(), ((Supplier<?>) other).get())
      : plain.compare(one, other);
  }

  @Override
  public List<TypeSerializer> children() {
    return List.of(key, element);
  }

  /**
   * True if the elements may contain collections that can change. This is false for a set, whose elements never change.
   */
  boolean isNesting() {
    return kind != Kind.SET && element.isMutable();
  }

  /** The collection behind a value of this type; null if the value is any other object. */
  @Nullable StoredCollection stored(Object value) {
    StoredCollection stored = value instanceof StoredCollection.View view ? view.whole() : null;
    return stored != null && stored.serializer.store == store && stored.serializer.fits(this) ? stored : null;
  }

  /**
   * True if the value may be an immutable copy that a constructor has made. Such a value gets no id, because a snapshot
   * could not store that id.
   */
  boolean mayBeConstructorCopy(Object value) {
    return !keptByConstructor && isImmutable(value);
  }

  static boolean isImmutable(Object collection) {
    return IMMUTABLE_CLASSES.get(collection.getClass());
  }

  /** True for the result of {@code List.of} and the like, which is not a view of another collection. */
  static boolean isFrozen(Object collection) {
    return collection.getClass().getNestHost() == List.of().getClass().getNestHost();
  }

  private boolean fits(StateCollectionSerializer other) {
    return this == other || (kind == other.kind && arguments.equals(other.arguments));
  }

  Object view(StoredCollection stored) {
    return switch (kind) {
      case MAP -> new MapView((StoredMap) stored);
      case SET -> new SetView(new MapView((StoredMap) stored), true);
      case LIST -> new ListView((StoredSequence) stored);
      case DEQUE -> new DequeView((StoredSequence) stored);
      case CELL -> store.cells().viewOf((StoredSequence) stored);
    };
  }

  /** Creates a collection with the content of a new JDK collection, or with the value of a cell. */
  StoredCollection create(long id, @Nullable Object content) {
    if (kind == Kind.CELL) {
      return new StoredSequence(this, id, Collections.singleton(content));
    } else if (kind == Kind.MAP) {
      BTreeMap entries = newTree();
      entries.putAll((Map<?, ?>) Objects.requireNonNull(content));
      return new StoredMap(this, id, entries);
    }
    Collection<?> elements = (Collection<?>) Objects.requireNonNull(content);
    if (kind == Kind.SET) {
      BTreeMap keys = newTree();
      elements.forEach(each -> keys.put(each, true));
      return new StoredMap(this, id, keys);
    }
    return new StoredSequence(this, id, elements);
  }

  @Override
  public Object empty() {
    return view(create(StoredCollection.NO_ID, plain.empty()));
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    try {
      store.writer().write(out, this, value, rules);
    } catch (RuntimeException e) {
      throw UnstorableException.naming(field, e);
    }
  }

  /** Writes the value as plain JSON, without the ids of collections. */
  void writePlain(JsonGenerator out, Object value, Rules rules) throws IOException {
    plain.write(out, kind == Kind.CELL ? ((Supplier<?>) value).get() : value, rules);
  }

  /** Writes the id and all elements of a collection at once. The value may be any object of this type. */
  void writeContent(JsonGenerator out, long id, Object value, Rules rules) throws IOException {
    out.writeStartArray();
    out.writeNumber(id);
    if (kind == Kind.MAP) {
      for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
        writeEntry(out, entry.getKey(), entry.getValue(), rules);
      }
    } else if (kind == Kind.SET) {
      for (Object each : (Collection<?>) value) {
        writeEntry(out, each, null, rules);
      }
    } else {
      for (Object each : elementsOf(value)) {
        element.write(out, each, rules);
      }
    }
    out.writeEndArray();
  }

  void writeEntry(JsonGenerator out, Object keyOfEntry, @Nullable Object value, Rules rules) throws IOException {
    store.writer().writeKey(out, key, Objects.requireNonNull(keyOfEntry, "a key is null"), rules);
    if (kind == Kind.MAP) {
      element.write(out, value, rules);
    }
  }

  Collection<?> elementsOf(Object value) {
    return switch (kind) {
      case MAP -> ((Map<?, ?>) value).values();
      case CELL -> Collections.singleton(((Supplier<?>) value).get());
      default -> (Collection<?>) value;
    };
  }

  @Override
  public @Nullable Object read(JsonParser in, Rules rules) throws IOException {
    return kind == Kind.CELL && store.isConverting() ? readValue(in, rules) : TypeSerializer.super.read(in, rules);
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    if (store.isConverting()) {
      Object content = plain.read(in, rules);
      return view(store.loaded(create(store.newId(), content)));
    }
    if (in.currentToken() == JsonToken.VALUE_NUMBER_INT) {
      StoredCollection moved = store.require(in.getLongValue());
      if (!moved.serializer.fits(this)) {
        throw new IllegalArgumentException(moved.serializer.field + " has another type than " + field);
      }
      return view(moved);
    }
    TypeSerializer.expect(in, JsonToken.START_ARRAY, "an array");
    in.nextToken();
    long unreadable = store.unreadable().created();
    StoredCollection content;
    try {
      content = readContent(in, in.getLongValue(), rules);
    } catch (RereadException e) {
      throw UnstorableException.naming(field, e);
    }
    if (store.unreadable().created() != unreadable) {
      store.unreadable().loaded(content);
    }
    return view(store.loaded(content));
  }

  private StoredCollection readContent(JsonParser in, long id, Rules rules) throws IOException {
    if (kind == Kind.MAP || kind == Kind.SET) {
      BTreeMap entries = newTree();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        int size = entries.size();
        entries.put(readKey(in, rules), kind == Kind.SET ? StoredMap.PRESENT : Json.next(in, element, rules));
        if (entries.size() == size && store.hasDistinctKeys()) {
          throw mergedKeys();
        }
      }
      return new StoredMap(this, id, entries);
    }
    List<@Nullable Object> elements = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      Object each = element.read(in, rules);
      elements.add(kind == Kind.DEQUE ? Objects.requireNonNull(each, "a queue contains null") : each);
    }
    return new StoredSequence(this, id, elements);
  }

  /** Reads a key or the element of a set, beginning at the current token. */
  Object readKey(JsonParser in, Rules rules) throws IOException {
    long unreadable = store.unreadable().created();
    Object read = Objects.requireNonNull(key.read(in, rules));
    if (store.unreadable().created() != unreadable) {
      UnreadableValue value = store.unreadable().latest();
      BrokenKeyException broken = new BrokenKeyException("a stored " + keyNoun() + " of " + field + " cannot be read,"
        + " because " + value.reason() + ". Validate such a value in a command instead");
      broken.initCause(value.cause());
      throw broken;
    }
    return read;
  }

  /** Creates the failure for two different keys that compare as equal. */
  UnstorableException mergedKeys() {
    return store.isReadingCommitted() ? new BrokenKeyException("two stored " + keyNoun() + "s of " + field + " would"
      + " be merged, because their compareTo, constructor or codec has changed. To change a key, add a new collection"
      + " with @Since, and migrate the entries")
      : new UnstorableException(field + " would lose an " + (kind == Kind.SET ? "element" : "entry") + ", because two"
        + " different " + keyNoun() + "s count as the same: let their compareTo compare all fields, or use a List");
  }

  private String keyNoun() {
    return kind == Kind.SET ? "element" : "key";
  }

  @Override
  public void forEachContainer(Object value, BiConsumer<TypeSerializer, Object> action) {
    action.accept(this, value);
  }

  /**
   * Calls the action for each outermost stored collection within an element of this collection.
   *
   * @param decoded true if the library has created the element, so that any collection which is not stored must come
   *   from a constructor
   */
  void forEachNested(Object value, boolean decoded, Consumer<StoredCollection> action) {
    element.forEachContainer(value, (serializer, container) -> {
      StateCollectionSerializer nested = (StateCollectionSerializer) serializer;
      StoredCollection stored = nested.stored(container);
      nested.keptByConstructor = decoded ? stored != null : nested.keptByConstructor;
      if (stored != null && (decoded || stored.isLive())) {
        action.accept(stored);
        return;
      }
      if (decoded && !isImmutable(container)) {
        throw new UnstorableException("the constructor of the record replaces " + nested.field + " by a "
          + container.getClass().getName() + ", whose changes could not be replicated: keep the argument, or wrap it"
          + " with a method such as Collections.unmodifiableList");
      }
      if (nested.isNesting()) {
        nested.elementsOf(container).stream().filter(Objects::nonNull)
          .forEach(each -> nested.forEachNested(each, decoded, action));
      }
    });
  }

  @Override
  public Object reconstruct(Object value) {
    if (isNesting() && stored(value) == null) {
      elementsOf(value).stream().filter(Objects::nonNull).forEach(element::reconstruct);
    }
    return value;
  }

  @Override
  public Object copyValue(Object value, RoundTripCopy copy) {
    throw new UnsupportedOperationException("a snapshot does not copy " + field);
  }
}
