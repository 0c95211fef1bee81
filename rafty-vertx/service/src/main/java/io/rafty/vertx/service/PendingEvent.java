package io.rafty.vertx.service;

import io.rafty.vertx.internal.spi.AllFieldsMarker;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The next event that a consumer must handle.
 *
 * @param consumer the name of the consumer
 * @param number the number of the event, for {@link ServiceNode#skipEvent}. Consumers count events without gaps, so
 *   after a restore this is not the number that {@link ServiceNode#changes} gives
 * @param backlog the number of events that the consumer has not handled, including this event
 * @param json the event as it is stored. It is available even if the current code cannot read it
 */
public record PendingEvent(String consumer, long number, long backlog, String json) {

  /**
   * The encoded query for the pending events. It carries the marker that asks for all fields, because stored events
   * include the fields that are hidden from responses.
   */
  static final Buffer QUERY =
    AllFieldsMarker.askingForAllFields(Buffer.buffer("{\"" + BuiltInCommand.PREFIX + "pendingEvents\":{}}"));

  private static final String FIELD = "pendingEvents";

  static Buffer encode(List<PendingEvent> events) {
    return JsonObject.of(FIELD, new JsonArray(events.stream().map(each -> JsonObject.of("consumer", each.consumer,
      "number", each.number, "backlog", each.backlog, "json", each.json)).toList())).toBuffer();
  }

  static List<PendingEvent> decode(Buffer bytes) {
    return new JsonObject(bytes).getJsonArray(FIELD).stream().map(JsonObject.class::cast)
      .map(each -> new PendingEvent(each.getString("consumer"), each.getLong("number"), each.getLong("backlog"),
        each.getString("json"))).toList();
  }
}
