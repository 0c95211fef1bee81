package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.RaftRequests;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;

/**
 * One type of request between servers.
 *
 * @param path   the path for a single request outside an exchange
 * @param weight the bytes that a request counts for the limits
 */
public record RaftCall<Q, A>(String path, WireMessageType<Q> request, WireMessageType<A> answer,
                             ToIntFunction<Q> weight, BiFunction<RaftRequests, Q, Future<A>> method) {

  /** The weight of a message without entries. */
  public static final int SMALL = 256;

  public static final RaftCall<AppendEntries, AppendEntriesResponse> APPEND_ENTRIES = new RaftCall<>("/appendentries",
    WireMessageType.APPEND_ENTRIES, WireMessageType.APPEND_ENTRIES_RESPONSE,
    message -> SMALL + (int) EncodedEntryList.of(message.entries()).bytes(), RaftRequests::appendEntries);

  public static final RaftCall<RequestVote, RequestVoteResponse> REQUEST_VOTE = new RaftCall<>("/requestvote",
    WireMessageType.REQUEST_VOTE, WireMessageType.REQUEST_VOTE_RESPONSE, message -> SMALL, RaftRequests::requestVote);

  public static final RaftCall<CommandRequest, CommandResponse> COMMAND = new RaftCall<>("/command",
    WireMessageType.COMMAND_REQUEST, WireMessageType.COMMAND_RESPONSE, message -> SMALL + message.body().length(),
    (node, request) -> node.command(request).otherwise(CommandResponse::failure));

  public static final RaftCall<JoinRequest, JoinResponse> JOIN = new RaftCall<>("/join",
    WireMessageType.JOIN_REQUEST, WireMessageType.JOIN_RESPONSE, message -> SMALL, RaftRequests::join);

  public static final RaftCall<InstallSnapshot, InstallSnapshotResponse> INSTALL_SNAPSHOT =
    new RaftCall<>("/installsnapshot", WireMessageType.INSTALL_SNAPSHOT, WireMessageType.INSTALL_SNAPSHOT_RESPONSE,
      message -> SMALL + message.data().length(), RaftRequests::installSnapshot);

  /** The question of a {@code Pulse}, which is sent back. It needs no node, and has no route outside an exchange. */
  public static final RaftCall<Long, Long> PULSE = new RaftCall<>("", WireMessageType.GREETING,
    WireMessageType.GREETING, message -> SMALL, (node, message) -> Future.succeededFuture(message));

  /** A batch may get several responses. So only an exchange carries it, and {@link Dispatcher} calls the node. */
  public static final RaftCall<CommandBatchRequest, CommandBatchResponse> COMMAND_BATCH = new RaftCall<>("",
    WireMessageType.COMMAND_BATCH, WireMessageType.COMMAND_BATCH_RESPONSE,
    message -> SMALL + message.commands().stream().mapToInt(command -> Integer.BYTES + command.length()).sum(),
    (node, message) -> Future.failedFuture(new MalformedMessageException("only an exchange can carry a batch")));

  public static final List<RaftCall<?, ?>> ALL = List.of(APPEND_ENTRIES, REQUEST_VOTE, COMMAND, JOIN, INSTALL_SNAPSHOT);

  /** The type of the request in a message. */
  public static RaftCall<?, ?> of(Buffer message) {
    WireMessageType<?> kind = WireMessageType.of(message);
    for (RaftCall<?, ?> call : ALL) {
      if (call.request == kind) {
        return call;
      }
    }
    if (kind == PULSE.request) {
      return PULSE;
    }
    if (kind == COMMAND_BATCH.request) {
      return COMMAND_BATCH;
    }
    throw new MalformedMessageException(kind + " is not a request");
  }
}
