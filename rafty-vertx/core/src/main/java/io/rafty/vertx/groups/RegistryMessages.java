package io.rafty.vertx.groups;

import static java.util.Objects.requireNonNull;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The messages between two servers about all their groups. Reading one that is malformed throws. */
final class RegistryMessages {

  /** The most facts in a message, which then fits the smallest limit. */
  static final int MAX_ENTRIES_PER_MESSAGE = 200;

  /**
   * Asks for the facts of a register, from a position on.
   *
   * @param process the process whose position that is; any other one begins anew
   * @param order   deletions to carry out before the answer
   * @param about   a group of which the answer must tell even if it was founded a moment ago; or empty
   */
  record Request(long process, int from, List<RegistryEntry> order, String about) {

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
   * Answers a question.
   *
   * @param peers a digest of the server's peers
   * @param leads how many groups it leads; negative if it takes no more now
   * @param next  the position after these facts
   * @param more  true if there are further ones
   */
  record Response(String id, boolean readReplica, String peers, int leads, long process, int next, boolean more,
                  List<RegistryEntry> entries) {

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

  private static JsonArray write(List<RegistryEntry> entries) {
    return new JsonArray(entries.stream().filter(RegistryMessages::isShared).map(RegistryEntry::toJson).toList());
  }

  private static List<RegistryEntry> read(JsonArray json) {
    return json.stream().map(each -> RegistryEntry.of((JsonArray) each)).filter(RegistryMessages::isShared).toList();
  }

  private static boolean isShared(RegistryEntry entry) {
    return entry.kind().isShared();
  }
}
