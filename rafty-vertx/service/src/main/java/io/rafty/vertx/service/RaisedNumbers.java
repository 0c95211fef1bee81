package io.rafty.vertx.service;

import static io.rafty.vertx.internal.spi.BuiltInStateMachine.raised;

import java.util.List;
import java.util.stream.Stream;

/**
 * What restores and recoveries have done to the numbers of a service. The service and its consumers count events
 * without gaps. Readers get positions instead, which jump at each restore. The field names are part of the snapshot
 * format.
 *
 * @param idFloor all new ids are above this number
 * @param jumps in the order of their events
 */
record RaisedNumbers(long idFloor, List<Jump> jumps) {

  static final RaisedNumbers NONE = new RaisedNumbers(0, List.of());

  /** From the event after {@code after} on, the position of an event is its number plus {@code offset}. */
  record Jump(long after, long offset) {
  }

  /** Adds a restore. Its jump replaces that of the previous restore if no event was emitted between the two. */
  RaisedNumbers raise(long lastId, long lastEvent, long floor, long floorOfIds) {
    Jump jump = new Jump(lastEvent, raised(position(lastEvent + 1) - 1, floor) - lastEvent);
    // An operator's next id replaces an earlier floor that no command has used. This is the way back for an application
    // that has turned out to need small ids, since a recovery cannot be repeated.
    boolean replacesFloor = floorOfIds != floor && floorOfIds > 0 && lastId <= floorOfIds;
    return new RaisedNumbers(replacesFloor ? floorOfIds : raised(Math.max(lastId, idFloor), floorOfIds),
      Stream.concat(jumps.stream().filter(earlier -> earlier.after < lastEvent), Stream.of(jump)).toList());
  }

  /** The position of an event; 0 for the number 0. */
  long position(long event) {
    for (int i = jumps.size() - 1; i >= 0; i--) {
      if (event > jumps.get(i).after) {
        return event + jumps.get(i).offset;
      }
    }
    return event;
  }

  /** The number of the last event whose position is not above the given one, whether or not it was emitted yet. */
  long eventUpTo(long position) {
    long offset = 0;
    for (Jump jump : jumps) {
      if (position - jump.offset <= jump.after) {
        return Math.min(position - offset, jump.after);
      }
      offset = jump.offset;
    }
    return position - offset;
  }
}
