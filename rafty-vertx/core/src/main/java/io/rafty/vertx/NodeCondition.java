package io.rafty.vertx;

import io.vertx.core.json.JsonObject;

/**
 * A current problem or state of a node that an operator should know about. See {@link RaftNode#conditions()}.
 *
 * <p>A later release may add kinds, but never renames a kind. The manual lists them under "Metrics, events and
 * conditions". Programs should compare the kind. The detail is for people, and its wording may change.
 *
 * @param kind    a stable name, such as {@code disk-stalled} or {@code follower-lost}
 * @param subject the affected member, address or entries; empty if the condition concerns the whole node
 * @param detail  a description of the problem, and the action to take, if any
 */
public record NodeCondition(String kind, String subject, String detail) {

  /** The condition as JSON, with the fields {@code kind}, {@code subject} and {@code detail}. */
  public JsonObject toJson() {
    return new JsonObject().put("kind", kind).put("subject", subject).put("detail", detail);
  }
}
