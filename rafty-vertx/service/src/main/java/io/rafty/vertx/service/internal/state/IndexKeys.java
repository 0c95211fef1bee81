package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.KeyOrder;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import io.rafty.vertx.service.internal.json.ValueSizes;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The order and the size of the keys of an index. Their class is known only when the first key appears. */
final class IndexKeys implements Comparator<Object> {

  private record KeyType(Class<?> type, TypeSerializer serializer, KeyOrder order) {
  }

  private final Supplier<TypeSerializers> serializers;
  private @Nullable KeyType known;

  IndexKeys(Supplier<TypeSerializers> serializers) {
    this.serializers = serializers;
  }

  /** Returns the type of a key. Throws an {@link UnstorableException} if the object cannot be a key of this index. */
  private KeyType typeOf(Object key) {
    Class<?> type = key instanceof Enum<?> constant ? constant.getDeclaringClass() : key.getClass();
    KeyType first = known;
    if (first == null) {
      first = examine(type);
      known = first;
    } else if (first.type != type) {
      throw new UnstorableException("it has keys of both " + first.type.getName() + " and " + type.getName());
    }
    return first;
  }

  private KeyType examine(Class<?> type) {
    String advice = type.getName() + " cannot be its key: use an immutable type that a state can store. For several"
      + " keys use Index.onEach, and for an Optional use Index.onOptional";
    try {
      TypeSerializers types = serializers.get();
      TypeSerializer serializer = types.of(type);
      if (!serializer.isMutable() || ValueSizes.isScalar(serializer)) {
        return new KeyType(type, serializer, types.order(type, serializer));
      }
    } catch (IllegalArgumentException e) {
      throw (UnstorableException) new UnstorableException(advice).initCause(e);
    }
    throw new UnstorableException(advice);
  }

  /** Returns a copy of the key if it is mutable, and otherwise the key itself. */
  Object isolated(Object key) {
    return typeOf(key).serializer.isolate(key);
  }

  long bytes(Object key) {
    return ValueSizes.of(typeOf(key).serializer, key, (type, container) -> 0);
  }

  /** The comparator for a tree of these keys, or null for their natural order. The index must have seen a key. */
  @Nullable Comparator<Object> treeOrder() {
    return Objects.requireNonNull(known).order.comparator();
  }

  /** Compares two keys, both of which must have been returned by {@link #isolated}. */
  @Override
  public int compare(Object one, Object other) {
    return Objects.requireNonNull(known).order.compare(one, other);
  }
}
