package io.rafty.vertx;

import io.vertx.core.json.JsonObject;

/**
 * Something that holds for a node now, and that an operator should know. See {@link RaftNode#conditions()}.
 *
 * <p>The kinds are an open set: a later release may add some, and never renames one. Monitoring, in the manual, lists
 * them. Programs compare the kind; the detail is for people, and its wording may change.
 *
 * @param kind    a stable name, such as {@code disk-stalled} or {@code follower-lost}
 * @param subject the member, address or entries that it is about; empty if it is about the node as a whole
 * @param detail  what is the matter and, if anything, what to do
 */
public record NodeCondition(String kind, String subject, String detail) {

  /** The condition as JSON, with the fields {@code kind}, {@code subject} and {@code detail}. */
  public JsonObject toJson() {
    return new JsonObject().put("kind", kind).put("subject", subject).put("detail", detail);
  }
}
