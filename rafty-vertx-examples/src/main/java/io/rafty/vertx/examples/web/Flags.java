package io.rafty.vertx.examples.web;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Feature flags by name, each with the user who set it last. All servers have the same state. */
final class Flags implements StateMachine {

  private final Map<String, JsonObject> flags = new TreeMap<>();

  /** The command that sets a flag. */
  static Buffer set(String name, boolean on, String by) {
    return new JsonObject().put("set", name).put("on", on).put("by", by).toBuffer();
  }

  /** The command that removes a flag. */
  static Buffer forget(String name) {
    return new JsonObject().put("forget", name).toBuffer();
  }

  /**
   * Every server applies the same commands in the same order: the result may depend on nothing but command and state.
   */
  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    JsonObject change = read(command);
    Optional<JsonObject> before = Optional.empty();
    if (change.containsKey("set")) {
      JsonObject flag = new JsonObject().put("on", change.getBoolean("on")).put("by", change.getString("by"));
      before = Optional.ofNullable(flags.put(change.getString("set"), flag));
    } else if (change.containsKey("forget")) {
      before = Optional.ofNullable(flags.remove(change.getString("forget")));
    }
    return Future.succeededFuture(new JsonObject().put("existed", before.isPresent()).toBuffer());
  }

  /** An invalid command in the log must never stop a server: it changes nothing. */
  private static JsonObject read(Buffer command) {
    try {
      return new JsonObject(command);
    } catch (DecodeException e) {
      return new JsonObject();
    }
  }

  /** All flags, or only the given one, if it exists. */
  @Override
  public Future<Buffer> query(Buffer name) {
    JsonObject found = new JsonObject();
    flags.forEach((each, flag) -> {
      if (name.length() == 0 || each.equals(name.toString())) {
        found.put(each, flag.copy());
      }
    });
    return Future.succeededFuture(found.toBuffer());
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return query(Buffer.buffer()).map(all -> Optional.of(ChunkSource.of(all)));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    return chunks.forEach(all::appendBuffer).map(end -> {
      JsonObject read = new JsonObject(all);
      flags.clear();
      read.fieldNames().forEach(name -> flags.put(name, read.getJsonObject(name)));
      return null;
    });
  }
}
