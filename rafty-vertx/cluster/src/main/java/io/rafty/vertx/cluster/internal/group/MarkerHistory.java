package io.rafty.vertx.cluster.internal.group;

import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The markers that the leaders of a data group have committed to its log. Replicas of one history have the same markers
 * at the same indexes, so a difference proves a fork. Terms alone would not do, since both sides may use the same term.
 *
 * @param after the markers are complete from the entry after this index
 * @param upTo the markers are complete up to this index
 * @param term the current term of the replica
 * @param markers in the order of the log
 */
public record MarkerHistory(long after, long upTo, long term, List<Marker> markers) {

  /**
   * Why a leader has written a marker. After a fork, each side's first marker is compared, and the side whose cause
   * comes first in this enum stays in service.
   */
  public enum Cause {
    /** The leader has been leading for a while, and a replica is silent or may belong to a fork. */
    SUSPICION,
    /** The leader was elected. */
    ELECTION,
    /** The leader was elected just after a data folder had appeared at a new address. That folder may be a copy. */
    MOVE
  }

  /**
   * One committed marker.
   *
   * @param cause the name of a {@link Cause}. An unknown name from a later release is kept, since markers must be equal
   *     on all replicas
   * @param term the leader's term
   * @param termBegin the index of one of the first entries of that term
   * @param time the leader's wall clock
   * @param random distinguishes markers that are otherwise equal
   */
  public record Marker(long index, String cause, long term, long termBegin, long time, int random) {

    static final Comparator<Marker> PREFERRED_FIRST =
      Comparator.comparing(Marker::rank).thenComparingLong(Marker::time).thenComparingInt(Marker::random);

    public Marker(long index, Cause cause, long term, long termBegin, long time, int random) {
      this(index, cause.name(), term, termBegin, time, random);
    }

    private Cause rank() {
      return Stream.of(Cause.values()).filter(known -> known.name().equals(cause)).findFirst().orElse(Cause.ELECTION);
    }

    Marker at(long newIndex) {
      return new Marker(newIndex, cause, term, termBegin, time, random);
    }

    JsonObject toJson() {
      return JsonObject.of("index", index, "cause", cause, "term", term, "termBegin", termBegin, "time", time,
        "random", random);
    }

    static Marker of(Fields json) {
      return new Marker(json.number("index"), json.text("cause"), json.number("term"),
        json.number("termBegin"), json.number("time"), (int) json.number("random"));
    }
  }

  /** Returns the first index at which the two logs are known to have committed different entries. */
  Optional<Long> forkFrom(MarkerHistory other) {
    long from = Math.max(after, other.after);
    long to = Math.min(upTo, other.upTo);
    Stream<Long> different = markers.equals(other.markers) ? Stream.empty()
      : Stream.concat(missingFrom(other), other.missingFrom(this)).map(Marker::index)
        .filter(index -> index > from && index <= to);
    return Stream.concat(different, Stream.concat(overwritten(other), other.overwritten(this)))
      .min(Comparator.naturalOrder());
  }

  /**
   * The indexes at which a leader of this history has put its own entry, although the other replica has applied an
   * entry of an earlier term there. This detects a fork even if the other replica has not reached the index of the
   * first marker after the fork.
   */
  private Stream<Long> overwritten(MarkerHistory other) {
    return markers.stream().filter(marker -> marker.term() > other.term && marker.termBegin() <= other.upTo)
      .map(Marker::termBegin);
  }

  private Stream<Marker> missingFrom(MarkerHistory other) {
    return markers.stream().filter(marker -> !other.markers.contains(marker));
  }

  Optional<Marker> firstFrom(long index) {
    return markers.stream().filter(marker -> marker.index() >= index).findFirst();
  }

  JsonObject toJson() {
    return JsonObject.of("after", after, "upTo", upTo, "term", term, "markers", Fields.array(markers, Marker::toJson));
  }

  static MarkerHistory of(Fields json) {
    return new MarkerHistory(json.number("after"), json.number("upTo"), json.number("term"),
      json.list("markers", Marker::of));
  }
}
