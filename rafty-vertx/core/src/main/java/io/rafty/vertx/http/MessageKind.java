package io.rafty.vertx.http;

import io.rafty.vertx.http.wire.WireKind;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import java.util.List;

/**
 * The type of a message between servers: its number in the second byte, and how its fields are written and read. There
 * are no other types, and no byte of a message ever selects a class.
 *
 * @param <T> the record that such a message contains
 */
public final class MessageKind<T> {

  private static final List<MessageKind<?>> ALL = WireKind.ALL.stream().<MessageKind<?>>map(MessageKind::new).toList();

  /** A leader's request to store entries. */
  public static final MessageKind<AppendEntries> APPEND_ENTRIES = of(WireKind.APPEND_ENTRIES);

  /** The answer to it. */
  public static final MessageKind<AppendEntriesResponse> APPEND_ENTRIES_RESPONSE =
    of(WireKind.APPEND_ENTRIES_RESPONSE);

  /** A candidate's request for a vote. */
  public static final MessageKind<RequestVote> REQUEST_VOTE = of(WireKind.REQUEST_VOTE);

  /** The answer to it. */
  public static final MessageKind<RequestVoteResponse> REQUEST_VOTE_RESPONSE = of(WireKind.REQUEST_VOTE_RESPONSE);

  /** A request that one server forwards to another. */
  public static final MessageKind<CommandRequest> COMMAND_REQUEST = of(WireKind.COMMAND_REQUEST);

  /** The answer to it. */
  public static final MessageKind<CommandResponse> COMMAND_RESPONSE = of(WireKind.COMMAND_RESPONSE);

  /** A server that announces itself. */
  public static final MessageKind<JoinRequest> JOIN_REQUEST = of(WireKind.JOIN_REQUEST);

  /** The answer to it. */
  public static final MessageKind<JoinResponse> JOIN_RESPONSE = of(WireKind.JOIN_RESPONSE);

  /** A piece of a leader's snapshot. */
  public static final MessageKind<InstallSnapshot> INSTALL_SNAPSHOT = of(WireKind.INSTALL_SNAPSHOT);

  /** The answer to it. */
  public static final MessageKind<InstallSnapshotResponse> INSTALL_SNAPSHOT_RESPONSE =
    of(WireKind.INSTALL_SNAPSHOT_RESPONSE);

  final WireKind<T> wire;

  private MessageKind(WireKind<T> wire) {
    this.wire = wire;
  }

  @SuppressWarnings("unchecked") // each is at the place of the kind that it wraps
  static <T> MessageKind<T> of(WireKind<T> wire) {
    return (MessageKind<T>) ALL.get(WireKind.ALL.indexOf(wire));
  }

  /** The name for messages. */
  @Override
  public String toString() {
    return wire.toString();
  }
}
