package io.rafty.vertx.http;

import io.rafty.vertx.http.wire.WireMessageType;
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
 * <p>Internal: applications should not use this type.
 *
 * @param <T> the record that such a message contains
 */
public final class MessageKind<T> {

  private static final List<MessageKind<?>> ALL = WireMessageType.ALL.stream().<MessageKind<?>>map(MessageKind::new)
    .toList();

  /** A leader's request to store entries. */
  public static final MessageKind<AppendEntries> APPEND_ENTRIES = of(WireMessageType.APPEND_ENTRIES);

  /** The answer to it. */
  public static final MessageKind<AppendEntriesResponse> APPEND_ENTRIES_RESPONSE =
    of(WireMessageType.APPEND_ENTRIES_RESPONSE);

  /** A candidate's request for a vote. */
  public static final MessageKind<RequestVote> REQUEST_VOTE = of(WireMessageType.REQUEST_VOTE);

  /** The answer to it. */
  public static final MessageKind<RequestVoteResponse> REQUEST_VOTE_RESPONSE =
    of(WireMessageType.REQUEST_VOTE_RESPONSE);

  /** A request that one server forwards to another. */
  public static final MessageKind<CommandRequest> COMMAND_REQUEST = of(WireMessageType.COMMAND_REQUEST);

  /** The answer to it. */
  public static final MessageKind<CommandResponse> COMMAND_RESPONSE = of(WireMessageType.COMMAND_RESPONSE);

  /** A server that announces itself. */
  public static final MessageKind<JoinRequest> JOIN_REQUEST = of(WireMessageType.JOIN_REQUEST);

  /** The answer to it. */
  public static final MessageKind<JoinResponse> JOIN_RESPONSE = of(WireMessageType.JOIN_RESPONSE);

  /** A piece of a leader's snapshot. */
  public static final MessageKind<InstallSnapshot> INSTALL_SNAPSHOT = of(WireMessageType.INSTALL_SNAPSHOT);

  /** The answer to it. */
  public static final MessageKind<InstallSnapshotResponse> INSTALL_SNAPSHOT_RESPONSE =
    of(WireMessageType.INSTALL_SNAPSHOT_RESPONSE);

  final WireMessageType<T> wire;

  private MessageKind(WireMessageType<T> wire) {
    this.wire = wire;
  }

  @SuppressWarnings("unchecked") // each is at the place of the kind that it wraps
  static <T> MessageKind<T> of(WireMessageType<T> wire) {
    return (MessageKind<T>) ALL.get(WireMessageType.ALL.indexOf(wire));
  }

  /** The name for messages. */
  @Override
  public String toString() {
    return wire.toString();
  }
}
