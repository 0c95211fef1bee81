package io.rafty.vertx.service.internal.state;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A cell of the state, as handlers see it. Its subclass adds the public interface, which this package cannot depend on.
 */
@SuppressWarnings("NullAway") // a cell may contain null
public abstract class SingleValueView implements Supplier<Object>, StoredCollection.View {

  /** The interface with which an application declares its cells, and a factory for the subclass that implements it. */
  public record Type(Class<?> declared, Supplier<SingleValueView> factory) {

    SingleValueView viewOf(StoredSequence content) {
      SingleValueView view = factory.get();
      view.stored = content;
      return view;
    }
  }

  private StoredSequence stored;

  @Override
  public final StoredCollection whole() {
    return stored;
  }

  @Override
  public final Object get() {
    stored.requireReadable();
    return stored.serializer.transfer().read(stored, stored.get(0));
  }

  /** Replaces the value by the result of a function, and returns that. */
  public final Object update(UnaryOperator<Object> function) {
    Object next = function.apply(get());
    set(next);
    return next;
  }

  /** Replaces the value. */
  public final void set(Object value) {
    stored.requireWritable();
    stored.set(0, stored.serializer.transfer().written(stored, value));
  }
}
