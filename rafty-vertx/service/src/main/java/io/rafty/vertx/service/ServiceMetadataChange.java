package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A change that a successful transaction makes to the {@link ServiceMetadata}. It is logged as a JSON array
 * that begins with the name of the effect.
 */
sealed interface ServiceMetadataChange {

  void applyTo(ServiceMetadata metadata, long keptBytes);

  /** The name, followed by the arguments. */
  List<Object> operation();

  /** The key of the timer that this change sets, marks or removes. */
  default Optional<String> timerKey() {
    return Optional.ofNullable(this instanceof Schedule schedule ? schedule.key()
      : this instanceof Cancel cancel ? cancel.key() : this instanceof MarkFailed mark ? mark.key() : null);
  }

  /** Reads the arguments that follow a name; empty if that is not the name of an effect. */
  static Optional<ServiceMetadataChange> read(String name, JsonParser in) throws IOException {
    return Optional.ofNullable(switch (name) {
      case Emit.NAME -> new Emit(EncodedWrites.text(in));
      case Schedule.NAME -> new Schedule(EncodedWrites.text(in), in.nextLongValue(0), EncodedWrites.text(in));
      case Cancel.NAME -> new Cancel(EncodedWrites.text(in));
      case MarkFailed.NAME -> MarkFailed.read(in);
      case AddConsumer.NAME -> new AddConsumer(EncodedWrites.text(in));
      case Consumed.NAME -> new Consumed(EncodedWrites.text(in), in.nextLongValue(0));
      case RemoveConsumer.NAME -> new RemoveConsumer(EncodedWrites.text(in));
      case Migrating.NAME -> Migrating.readPosition(in);
      case Migrating.BACKFILL_NAME -> Migrating.readBackfill(in);
      case Migrated.NAME -> new Migrated(in.nextIntValue(0));
      default -> null;
    });
  }

  private static void readFormat(JsonParser in, String of, int known) throws IOException {
    int format = in.nextIntValue(0);
    if (format != known) {
      throw new IllegalArgumentException(of + " has format " + format + ", but this release reads only format " + known
        + ": upgrade rafty-vertx on this server");
    }
  }

  /** Adds an event, which is JSON. */
  record Emit(String event) implements ServiceMetadataChange {

    private static final String NAME = "emit";

    @Override
    public void applyTo(ServiceMetadata metadata, long keptBytes) {
      metadata.emit(event, keptBytes);
    }

    @Override
    public List<Object> operation() {
      return List.of(NAME, event);
    }
  }

  /** Sets a timer for a command, which is JSON. */
  record Schedule(String key, long due, String command) implements ServiceMetadataChange {

    private static final String NAME = "schedule";

    @Override
    public void applyTo(ServiceMetadata metadata, long keptBytes) {
      metadata.schedule(key, new ServiceMetadata.Timer(due, command, Optional.empty()));
    }

    @Override
    public List<Object> operation() {
      return List.of(NAME, key, due, command);
    }
  }

  /** Removes a timer. */
  record Cancel(String key) implements ServiceMetadataChange {

    private static final String NAME = "cancel";

    @Override
    public void applyTo(ServiceMetadata metadata, long keptBytes) {
      metadata.cancel(key);
    }

    @Override
    public List<Object> operation() {
      return List.of(NAME, key);
    }
  }

  /**
   * Records that the handler of a timer has failed. The key comes before the format, because a number in the first
   * place is the id of a collection.
   */
  record MarkFailed(String key, TimerFailure failure) implements ServiceMetadataChange {

    private static final String NAME = "timerFailed";
    private static final int FORMAT = 1;

    /** An upper bound for the size of the operation. An escaped character takes 6 bytes. */
    static long maxBytes(String key) {
      return 40 + 6L * key.length();
    }

    private static MarkFailed read(JsonParser in) throws IOException {
      String key = EncodedWrites.text(in);
      readFormat(in, "the mark of a failed timer", FORMAT);
      return new MarkFailed(key, TimerFailure.valueOf(EncodedWrites.text(in)));
    }

    @Override
    public void applyTo(ServiceMetadata metadata, long keptBytes) {
      metadata.schedule(key, metadata.timer(key).orElseThrow().marked(failure));
    }

    @Override
    public List<Object> operation() {
      return List.of(NAME, key, FORMAT, failure.name());
    }
  }

  /** Registers a consumer, starting at the next event, unless it already has a position. */
  record AddConsumer(String name) implements ServiceMetadataChange {

    private static final String NAME = "addConsumer";

    @Override
    public void applyTo(ServiceMetadata metadata, long keptBytes) {
      metadata.positions(metadata.positions().withConsumers(all -> all.putIfAbsent(name, metadata.lastChange())),
        keptBytes);
    }

    @Override
    public List<Object> operation() {
      return List.of(NAME, name);
    }
  }

  /** Records that a consumer has handled all events up to this number. */
  record Consumed(String name, long number) implements ServiceMetadataChange {

    private static final String NAME = "consumed";

    @Override
    public void applyTo(ServiceMetadata metadata, long keptBytes) {
      metadata.positions(metadata.positions()
        .withConsumers(all -> all.computeIfPresent(name, (key, before) -> Math.max(before, number))), keptBytes);
    }

    @Override
    public List<Object> operation() {
      return List.of(NAME, name, number);
    }
  }

  /** Discards the position of a consumer. */
  record RemoveConsumer(String name) implements ServiceMetadataChange {

    private static final String NAME = "removeConsumer";

    @Override
    public void applyTo(ServiceMetadata metadata, long keptBytes) {
      metadata.positions(metadata.positions().withConsumers(all -> all.remove(name)), keptBytes);
    }

    @Override
    public List<Object> operation() {
      return List.of(NAME, name);
    }
  }

  /** Records the progress of a migration. */
  record Migrating(BackgroundProgress.Migration migration) implements ServiceMetadataChange {

    private static final String NAME = "migrating";
    /** The name of the operation for a backfill. */
    private static final String BACKFILL_NAME = "backfilling";
    /** The format number that is written before a backfill's position. */
    private static final int BACKFILL_FORMAT = 1;

    private static Migrating readPosition(JsonParser in) throws IOException {
      return new Migrating((BackgroundProgress.Migration) Objects.requireNonNull(Json.decode(
        BackgroundProgress.Migration.SERIALIZER, Buffer.buffer(EncodedWrites.text(in)), TypeSerializer.Rules.LENIENT)));
    }

    private static Migrating readBackfill(JsonParser in) throws IOException {
      readFormat(in, "the position of a backfill", BACKFILL_FORMAT);
      return readPosition(in);
    }

    @Override
    public void applyTo(ServiceMetadata metadata, long keptBytes) {
      metadata.positions(metadata.positions().withRunning(migration), keptBytes);
    }

    @Override
    public List<Object> operation() {
      String position = Json.encodeText(BackgroundProgress.Migration.SERIALIZER, migration, migration.rules());
      return migration.backfill().isPresent() ? List.of(BACKFILL_NAME, BACKFILL_FORMAT, position)
        : List.of(NAME, position);
    }
  }

  /** Records that the migration of a version has finished. */
  record Migrated(int version) implements ServiceMetadataChange {

    static final String NAME = "migrated";

    @Override
    public void applyTo(ServiceMetadata metadata, long keptBytes) {
      metadata.positions(metadata.positions().withFinished(version), keptBytes);
      metadata.retryTimers();
    }

    @Override
    public List<Object> operation() {
      return List.of(NAME, version);
    }
  }
}
