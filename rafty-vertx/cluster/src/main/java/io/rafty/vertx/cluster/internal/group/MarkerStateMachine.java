package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Marker;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The second state machine of every replica. A linearizable read of it proves that the replica reaches a majority, and
 * is up to date. It also collects the markers of the {@link MarkerHistory}.
 *
 * <p>Snapshots of release 080440d2 and earlier have no markers, so the history of a replica that restores such a
 * snapshot begins there.
 */
final class MarkerStateMachine implements StateMachine {

  static final String NAME = "barrier";

  /** The prefix of a command or snapshot that contains markers. In version 1, neither had any content. */
  private static final String VERSION_2 = "barrier 2\n";

  /**
   * The number of markers is limited because every roll call response carries them. This limit covers a partition
   * during which one side has 63 failures.
   */
  private static final int MAX_MARKERS = 64;

  private final List<Marker> markers = new ArrayList<>();
  private long after;

  static Buffer command(Marker marker) {
    return Buffer.buffer(VERSION_2).appendBuffer(marker.toJson().toBuffer());
  }

  private static Optional<Fields> content(Buffer bytes) {
    int start = VERSION_2.length();
    return bytes.length() > start && bytes.getString(0, start).equals(VERSION_2)
      ? Optional.of(Fields.of(bytes.getBuffer(start, bytes.length()))) : Optional.empty();
  }

  /** Omits markers beyond {@code lastApplied}, so that a saved history covers all of its markers. */
  MarkerHistory history(long lastApplied, long term) {
    return new MarkerHistory(after, lastApplied, term,
      markers.stream().filter(marker -> marker.index() <= lastApplied).toList());
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    parse(command).ifPresent(marker -> {
      // After a repair, the log may be applied again from its first entry.
      markers.removeIf(later -> later.index() >= index);
      markers.add(marker.at(index));
      if (markers.size() > MAX_MARKERS) {
        after = markers.remove(0).index();
      }
    });
    return Future.succeededFuture();
  }

  private static Optional<Marker> parse(Buffer command) {
    try {
      return content(command).map(Marker::of);
    } catch (RuntimeException e) {
      throw new CommandFailedException("not a command of the cluster manager");
    }
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return Future.succeededFuture(query);
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    JsonObject content = JsonObject.of("after", after, "markers", Fields.array(markers, Marker::toJson));
    return Future.succeededFuture(Optional.of(ChunkSource.of(markers.isEmpty() ? Buffer.buffer(NAME)
      : Buffer.buffer(VERSION_2).appendBuffer(content.toBuffer()))));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Buffer bytes = Buffer.buffer();
    return chunks.forEach(bytes::appendBuffer).map(all -> {
      Optional<Fields> content = content(bytes);
      after = content.map(json -> json.number("after")).orElse(index);
      markers.clear();
      content.ifPresent(json -> markers.addAll(json.list("markers", Marker::of)));
      return null;
    });
  }
}
