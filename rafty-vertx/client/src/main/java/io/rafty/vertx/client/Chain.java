package io.rafty.vertx.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Values in the order in which they were added. Any of them can be removed without a search or a hash. */
final class Chain<T> {

  /** The place of one value. */
  static final class Place<T> {

    private final T value;
    private Place<T> before = this;
    private Place<T> after = this;

    private Place(T value) {
      this.value = value;
    }

    /** Removes the value, unless it was removed already. */
    void leave() {
      before.after = after;
      after.before = before;
      before = this;
      after = this;
    }
  }

  private final Place<T> ends = new Place<>(null);

  Place<T> add(T value) {
    Place<T> place = new Place<>(value);
    place.before = ends.before;
    place.after = ends;
    ends.before.after = place;
    ends.before = place;
    return place;
  }

  boolean isEmpty() {
    return ends.after == ends;
  }

  /** The oldest value; there must be one. */
  T first() {
    return ends.after.value;
  }

  /** The value that was added after that place. */
  Optional<T> after(Place<T> place) {
    return Optional.ofNullable(place.after.value);
  }

  /** A copy, so that values can come and go while it is read. */
  List<T> toList() {
    List<T> all = new ArrayList<>();
    for (Place<T> place = ends.after; place != ends; place = place.after) {
      all.add(place.value);
    }
    return all;
  }
}
