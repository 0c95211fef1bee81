package io.rafty.vertx.groups;

import static java.util.Objects.requireNonNull;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The messages between two servers about all their groups. Reading one that is malformed throws. */
final class Talk {

  /** The most facts in a message, which then fits the smallest limit. */
  static final int PAGE = 200;

  /**
   * Asks for the facts of a register, from a position on.
   *
   * @param process the process whose position that is; any other one begins anew
   * @param order   deletions to carry out before the answer
   * @param about   a group of which the answer must tell even if it was founded a moment ago; or empty
   */
  record Question(long process, int from, List<Fact> order, String about) {

    Question {
      if (from < 0) {
        throw new IllegalArgumentException("position " + from + " must not be negative");
      }
    }

    Buffer toBuffer() {
      return new JsonObject().put("process", process).put("from", from).put("order", write(order)).put("about", about)
        .toBuffer();
    }

    static Question of(Buffer bytes) {
      JsonObject json = new JsonObject(bytes);
      return new Question(json.getLong("process"), json.getInteger("from"), read(json.getJsonArray("order")),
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
  record Answer(String id, boolean readReplica, String peers, int leads, long process, int next, boolean more,
                List<Fact> facts) {

    Buffer toBuffer() {
      return new JsonObject().put("id", id).put("readReplica", readReplica).put("peers", peers).put("leads", leads)
        .put("process", process).put("next", next).put("more", more).put("facts", write(facts)).toBuffer();
    }

    static Answer of(Buffer bytes) {
      JsonObject json = new JsonObject(bytes);
      return new Answer(requireNonNull(json.getString("id")), json.getBoolean("readReplica", false),
        requireNonNull(json.getString("peers")), json.getInteger("leads"), json.getLong("process"),
        json.getInteger("next"), json.getBoolean("more"), read(json.getJsonArray("facts")));
    }
  }

  private Talk() {
  }

  private static JsonArray write(List<Fact> facts) {
    return new JsonArray(facts.stream().filter(Talk::isShared).map(Fact::toJson).toList());
  }

  private static List<Fact> read(JsonArray json) {
    return json.stream().map(each -> Fact.of((JsonArray) each)).filter(Talk::isShared).toList();
  }

  private static boolean isShared(Fact fact) {
    return fact.kind().isShared();
  }
}
