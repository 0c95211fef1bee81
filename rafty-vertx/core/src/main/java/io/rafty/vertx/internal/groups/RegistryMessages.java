package io.rafty.vertx.internal.groups;

import static java.util.Objects.requireNonNull;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The messages by which servers exchange their registries. Decoding a malformed message throws. */
final class RegistryMessages {

  /** This many entries keep a message within the smallest size limit that the options allow. */
  static final int MAX_ENTRIES_PER_MESSAGE = 200;

  /**
   * Requests the entries of a registry, starting at a position.
   *
   * @param process the server process to which the position refers; any other process starts at 0
   * @param order   deletions to apply before responding
   * @param about   a group that the response must include even if it was only just bootstrapped; or empty
   */
  record Request(long process, int from, List<GroupRegistryEntry> order, String about) {

    Request {
      if (from < 0) {
        throw new IllegalArgumentException("position " + from + " must not be negative");
      }
    }

    Buffer toBuffer() {
      return new JsonObject().put("process", process).put("from", from).put("order", write(order)).put("about", about)
        .toBuffer();
    }

    static Request of(Buffer bytes) {
      JsonObject json = new JsonObject(bytes);
      return new Request(json.getLong("process"), json.getInteger("from"), read(json.getJsonArray("order")),
        requireNonNull(json.getString("about", "")));
    }
  }

  /**
   * The response to a {@link Request}.
   *
   * @param peers a digest of the server's peers
   * @param leads how many groups the server leads; negative if it currently accepts no further leaderships
   * @param next  the position after these entries
   * @param more  true if further entries follow
   */
  record Response(String id, boolean readReplica, String peers, int leads, long process, int next, boolean more,
                  List<GroupRegistryEntry> entries) {

    Buffer toBuffer() {
      return new JsonObject().put("id", id).put("readReplica", readReplica).put("peers", peers).put("leads", leads)
        .put("process", process).put("next", next).put("more", more).put("facts", write(entries)).toBuffer();
    }

    static Response of(Buffer bytes) {
      JsonObject json = new JsonObject(bytes);
      return new Response(requireNonNull(json.getString("id")), json.getBoolean("readReplica", false),
        requireNonNull(json.getString("peers")), json.getInteger("leads"), json.getLong("process"),
        json.getInteger("next"), json.getBoolean("more"), read(json.getJsonArray("facts")));
    }
  }

  private RegistryMessages() {
  }

  private static JsonArray write(List<GroupRegistryEntry> entries) {
    return new JsonArray(entries.stream().filter(entry -> entry.kind().isShared()).map(GroupRegistryEntry::toJson)
      .toList());
  }

  private static List<GroupRegistryEntry> read(JsonArray json) {
    return json.stream().map(each -> GroupRegistryEntry.of((JsonArray) each)).filter(entry -> entry.kind().isShared())
      .toList();
  }
}
