package io.rafty.vertx.service;

import io.rafty.vertx.service.json.Shapes;
import io.rafty.vertx.service.json.TypeSettings;
import io.rafty.vertx.service.state.StateStore;
import java.lang.reflect.AnnotatedElement;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Provides a service's annotations and codecs to {@link Shapes}. */
record DeclaredTypes(boolean isReplaying, List<ValueCodec> codecs) implements TypeSettings {

  DeclaredTypes {
    Set<Class<?>> types = new HashSet<>();
    for (ValueCodec codec : codecs) {
      if (!types.add(codec.type())) {
        throw new IllegalArgumentException(codec.type().getName() + " has two codecs: remove one");
      }
    }
  }

  /** For commands, results and events, and for the state of {@code Service.of}. */
  Shapes newShapes() {
    return new Shapes(this, isReplaying ? Shapes.Extension.NONE : CellShape.EXTENSION);
  }

  /** Throws an {@link IllegalArgumentException} if changes of that state could not be replicated. */
  StateStore newStore(Class<?> state) {
    return new StateStore(state, StoredCell.TYPE, extension -> new Shapes(this, extension));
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
