package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.SnapshotLayout;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.state.SnapshotWriter;
import io.rafty.vertx.service.internal.state.StateStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Writes and reads the snapshot of a {@link Service#create} service, in its {@link SnapshotLayout}. */
final class ServiceStateSnapshot implements ChunkSource {

  private final ServiceMetadata metadata;
  private final ServiceMetadata.Frozen frozen;
  private final SnapshotWriter writer;

  private ServiceStateSnapshot(ServiceMetadata metadata, StateStore store, String cluster) {
    this.metadata = metadata;
    this.frozen = metadata.freeze(cluster);
    this.writer = store.beginSnapshot();
  }

  /** Begins a snapshot in constant time. Its chunks are written when they are read, on the node's thread. */
  static ChunkSource begin(ServiceMetadata metadata, StateStore store, String cluster) {
    ServiceStateSnapshot snapshot = new ServiceStateSnapshot(metadata, store, cluster);
    snapshot.writer.begin(out -> {
      snapshot.frozen.numbers().write(out);
      BackgroundProgress positions = snapshot.frozen.numbers().positions();
      for (SnapshotLayout.Part part : SnapshotLayout.of(snapshot.frozen.numbers().format()).orElseThrow().parts()) {
        switch (part) {
          case NEXT_COLLECTION -> out.writeNumber(store.nextId());
          case TIMERS, MARKED_TIMERS -> snapshot.writeArray(out, timers -> snapshot.writeTimer(timers, part));
          case EVENTS -> snapshot.writeArray(out, snapshot::writeEvent);
          case POSITIONS -> BackgroundProgress.SERIALIZER.write(out, positions, positions.rules());
        }
      }
      store.writeState(out, metadata.stateRules());
    });
    return snapshot;
  }

  private void writeArray(JsonGenerator out, SnapshotWriter.Elements elements) throws IOException {
    out.writeStartArray();
    out.writeNumber(0);
    writer.write(out, elements);
    out.writeEndArray();
  }

  private boolean writeTimer(JsonGenerator out, SnapshotLayout.Part part) throws IOException {
    Map.Entry<String, ServiceMetadata.Timer> timer = frozen.timers().next();
    if (timer != null) {
      out.writeString(timer.getKey());
      out.writeNumber(timer.getValue().due());
      out.writeString(timer.getValue().command());
      if (part == SnapshotLayout.Part.MARKED_TIMERS) {
        out.writeString(timer.getValue().mark().map(TimerFailure::name).orElse(null));
      }
    }
    return timer != null;
  }

  private boolean writeEvent(JsonGenerator out) throws IOException {
    RetainedEventBuffer events = frozen.events();
    if (events.size() == 0) {
      return false;
    }
    out.writeNumber(frozen.numbers().lastChange() - events.size() + 1);
    out.writeString(events.removeOldest());
    return true;
  }

  @Override
  public Future<Optional<Buffer>> next() {
    return ExceptionSafeCalls.call(() -> Future.succeededFuture(writer.next()));
  }

  @Override
  public void close() {
    writer.close();
    metadata.release(frozen);
  }

  /** Reads the values between the metadata and the state, and returns the id of the next collection. */
  static long readUpToState(JsonParser in, ServiceMetadata metadata) throws IOException {
    SnapshotLayout layout = SnapshotLayout.of(metadata.format()).orElseThrow();
    if (layout == SnapshotLayout.REPLAYING) {
      metadata.restored();
    }
    long nextCollection = 0;
    for (SnapshotLayout.Part part : layout.parts()) {
      switch (part) {
        case NEXT_COLLECTION -> nextCollection = in.nextLongValue(0);
        case TIMERS, MARKED_TIMERS -> readTimers(in, metadata, part);
        case EVENTS -> readEvents(in, metadata);
        case POSITIONS -> metadata.positions((BackgroundProgress) Objects.requireNonNull(Json.next(in,
          BackgroundProgress.SERIALIZER, TypeSerializer.Rules.LENIENT)), Long.MAX_VALUE);
      }
    }
    return nextCollection;
  }

  private static void readTimers(JsonParser in, ServiceMetadata metadata, SnapshotLayout.Part part) throws IOException {
    beginArray(in);
    while (in.nextToken() != JsonToken.END_ARRAY) {
      metadata.schedule(in.getText(), new ServiceMetadata.Timer(in.nextLongValue(0), in.nextTextValue(),
        part == SnapshotLayout.Part.TIMERS ? Optional.empty()
          : Optional.ofNullable(in.nextTextValue()).map(TimerFailure::valueOf)));
    }
  }

  private static void readEvents(JsonParser in, ServiceMetadata metadata) throws IOException {
    beginArray(in);
    while (in.nextToken() != JsonToken.END_ARRAY) {
      metadata.load(in.nextTextValue());
    }
  }

  private static void beginArray(JsonParser in) throws IOException {
    in.nextToken();
    TypeSerializer.expect(in, JsonToken.START_ARRAY, "an array");
    in.nextToken();
  }
}
