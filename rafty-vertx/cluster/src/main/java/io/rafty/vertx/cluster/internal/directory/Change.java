package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.internal.group.Fields;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.Optional;

/** What a listed node changes in the {@link Directory}. */
public sealed interface Change {

  /** The most {@link #size} of a change, and of a batch. JSON may need six bytes for a character. */
  int MAX_SIZE = 160_000;

  /** About the characters of this change in JSON. */
  default int size() {
    return toJson().encode().length();
  }

  JsonObject toJson();

  /** Adds or removes a consumer. */
  record Register(Registration registration, boolean added) implements Change {

    /** Counts more than JSON needs, so that a batch takes only a millisecond or two of the event loop. */
    @Override
    public int size() {
      return registration.address().length() + 128;
    }

    @Override
    public JsonObject toJson() {
      return JsonObject.of(added ? "add" : "remove", registration.address(), "seq", registration.seq());
    }
  }

  /** Tells where the node's event bus listens. */
  record Describe(NodeInfo info) implements Change {

    @Override
    public JsonObject toJson() {
      return JsonObject.of("host", info.host(), "port", info.port(), "metadata", info.metadata());
    }
  }

  /** Writes an entry of a sync map, or removes it. */
  record Put(String map, String key, Optional<String> value) implements Change {

    @Override
    public JsonObject toJson() {
      return JsonObject.of("map", map, "key", key, "value", value.orElse(null));
    }
  }

  /** Takes over all HA verticles of a node, unless that node is listed again. */
  record Inherit(String nodeId) implements Change {

    @Override
    public JsonObject toJson() {
      return JsonObject.of("inherit", nodeId);
    }
  }

  static Change of(Fields json) {
    if (json.has("inherit")) {
      return new Inherit(json.text("inherit"));
    }
    if (json.has("seq")) {
      boolean added = json.has("add");
      return new Register(new Registration(json.text(added ? "add" : "remove"), json.number("seq")), added);
    }
    if (json.has("map")) {
      return new Put(json.text("map"), json.text("key"), Optional.of("value").filter(json::has).map(json::text));
    }
    return new Describe(new NodeInfo(json.text("host"), (int) json.number("port"),
      json.has("metadata") ? json.object("metadata").json() : null));
  }
}
