package io.rafty.vertx.message;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;

/**
 * A request that one server forwards to another: a command for the state machine, a request for the read index, or a
 * request of an operator.
 *
 * @param clusterId the cluster that the request is for
 * @param kind      the type of the request
 * @param body      the command, or what {@code kind} describes
 * @param hops      how often the request was forwarded; limited by {@link RaftOptions#getMaxHops()}
 */
public record CommandRequest(String clusterId, Kind kind, Buffer body, int hops) {

  /** The type of a {@link CommandRequest}. */
  public enum Kind {
    /** Replicate {@code body} and apply it. */
    COMMAND,
    /** Return the index that must be applied before a read that begins now, as 8 bytes (dissertation, section 6.4). */
    READ_INDEX,
    /**
     * Hand leadership over to the member whose id is in {@code body}; if that is empty, to the best one (section 3.10).
     */
    TRANSFER,
    /**
     * Change the members by the {@link MembershipChange} in {@code body}, as JSON (section 4.3); or skip an entry, if
     * {@code body} is the word {@code skip} and an index.
     */
    CHANGE,
    /**
     * Return the state of this server, in the JSON of {@link RaftNode#inspect}; with a {@code body}, the answer to
     * another question between servers, such as the comparison of replicas. Never forwarded.
     */
    INSPECT
  }

  /** No value may be null. */
  public CommandRequest {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(body, "body");
  }
}
