package io.rafty.vertx.service;

import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A single value in the state of {@link Service#create}, which commands can replace. In a new state it is zero, false
 * or empty, or null if its type has no such value: use {@code Cell<Optional<T>>} for such types. In Kotlin,
 * {@link Service#newMachine} rejects a cell whose initial value contradicts its type, such as a {@code Cell<Long?>},
 * which would start as 0. In JSON, a cell is written as its value.
 *
 * @param <T> the type of the value
 */
public interface Cell<T> extends Supplier<T> {

  /** Creates a cell for a record that a handler is about to store. */
  static <T> Cell<T> of(T initial) {
    return new Cell<>() {
      private T value = initial;

      @Override
      public T get() {
        return value;
      }

      @Override
      public void set(T next) {
        value = next;
      }

      @Override
      public boolean equals(Object other) {
        return other instanceof Cell<?> cell && Objects.equals(value, cell.get());
      }

      @Override
      public int hashCode() {
        return Objects.hashCode(value);
      }

      @Override
      public String toString() {
        return String.valueOf(value);
      }
    };
  }

  /** Returns the value. */
  @Override
  T get();

  /** Replaces the value. A cell of the state throws an {@link IllegalStateException} outside a command. */
  void set(T value);

  /** Replaces the value by the result of a function, and returns the new value. */
  default T update(UnaryOperator<T> function) {
    T next = function.apply(get());
    set(next);
    return next;
  }
}
