package io.rafty.vertx.service;

import io.rafty.vertx.service.state.CellView;
import java.util.Objects;

/** A {@link Cell} in the state of {@link Service#create}. */
final class StoredCell extends CellView implements Cell<Object> {

  static final CellView.Type TYPE = new CellView.Type(Cell.class, StoredCell::new);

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
