package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.state.SingleValueView;
import java.util.Objects;

/** A {@link Cell} in the state of {@link Service#create}. */
final class StoredSingleValue extends SingleValueView implements Cell<Object> {

  static final SingleValueView.Type TYPE = new SingleValueView.Type(Cell.class, StoredSingleValue::new);

  @Override
  public boolean equals(Object other) {
    return other instanceof Cell<?> cell && Objects.equals(get(), cell.get());
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(get());
  }

  @Override
  public String toString() {
    return String.valueOf(get());
  }
}
