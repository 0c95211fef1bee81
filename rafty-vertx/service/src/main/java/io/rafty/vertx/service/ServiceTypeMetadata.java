package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.json.SerializationSettings;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import io.rafty.vertx.service.internal.state.StateStore;
import java.lang.reflect.AnnotatedElement;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Provides a service's annotations and codecs to {@link TypeSerializers}. */
record ServiceTypeMetadata(List<ValueCodec> codecs) implements SerializationSettings {

  ServiceTypeMetadata {
    Set<Class<?>> types = new HashSet<>();
    for (ValueCodec codec : codecs) {
      if (!types.add(codec.type())) {
        throw new IllegalArgumentException(codec.type().getName() + " has two codecs: remove one");
      }
    }
  }

  /** Creates the serializers for commands, queries, results and events. */
  TypeSerializers newSerializers() {
    return new TypeSerializers(this, CellSerializer.EXTENSION);
  }

  /**
   * The serializer of a class of the library, whose fields may have {@link Since}. It writes sets and maps in their own
   * order, so the class must keep them sorted.
   */
  static TypeSerializer ofLibrary(Class<?> type) {
    return new TypeSerializers(new ServiceTypeMetadata(List.of()), TypeSerializers.Extension.NONE).of(type);
  }

  /**
   * Creates the store for a state class. Throws an {@link IllegalArgumentException} if changes of that state could not
   * be replicated.
   */
  StateStore newStore(Class<?> state) {
    return new StateStore(state, StoredSingleValue.TYPE, extension -> new TypeSerializers(this, extension));
  }

  @Override
  public int since(AnnotatedElement element) {
    return Optional.ofNullable(element.getAnnotation(Since.class)).map(Since::value).orElse(0);
  }

  @Override
  public Optional<String> storedName(AnnotatedElement element) {
    return Optional.ofNullable(element.getAnnotation(StoredAs.class)).map(StoredAs::value);
  }

  @Override
  public List<String> removedFields(Class<?> type) {
    return type.isAnnotationPresent(Removed.class) ? List.of(type.getAnnotation(Removed.class).value()) : List.of();
  }

  @Override
  public Optional<TextForm> textForm(Class<?> type) {
    return codecs.stream().filter(codec -> codec.type() == type).map(ValueCodec::form).findFirst();
  }
}
