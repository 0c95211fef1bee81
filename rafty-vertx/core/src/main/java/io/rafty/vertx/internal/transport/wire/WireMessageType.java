package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.http.MalformedMessageException;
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
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The type of a message: its number, and how its fields are written and read. A message is its version, this number,
 * and the fields. There are no other types, and no byte of a message ever selects a class.
 *
 * <p>Numbers are big-endian and never negative, enums are sent as ordinals, and texts (UTF-8), bytes and lists are
 * preceded by their length.
 *
 * @param <T> the record that such a message contains
 */
public final class WireMessageType<T> {

  public static final WireMessageType<AppendEntries> APPEND_ENTRIES =
    new WireMessageType<>(1, "AppendEntries", ProtocolFields::write, ProtocolFields::appendEntries);
  public static final WireMessageType<AppendEntriesResponse> APPEND_ENTRIES_RESPONSE =
    new WireMessageType<>(2, "AppendEntriesResponse", ProtocolFields::write, ProtocolFields::appendEntriesResponse);
  public static final WireMessageType<RequestVote> REQUEST_VOTE =
    new WireMessageType<>(3, "RequestVote", ProtocolFields::write, ProtocolFields::requestVote);
  public static final WireMessageType<RequestVoteResponse> REQUEST_VOTE_RESPONSE =
    new WireMessageType<>(4, "RequestVoteResponse", ProtocolFields::write, ProtocolFields::requestVoteResponse);
  public static final WireMessageType<CommandRequest> COMMAND_REQUEST =
    new WireMessageType<>(5, "CommandRequest", ServiceFields::write, ServiceFields::commandRequest);
  public static final WireMessageType<CommandResponse> COMMAND_RESPONSE =
    new WireMessageType<>(6, "CommandResponse", ServiceFields::write, ServiceFields::commandResponse);
  public static final WireMessageType<JoinRequest> JOIN_REQUEST =
    new WireMessageType<>(7, "JoinRequest", ServiceFields::write, ServiceFields::joinRequest);
  public static final WireMessageType<JoinResponse> JOIN_RESPONSE =
    new WireMessageType<>(8, "JoinResponse", ServiceFields::write, ServiceFields::joinResponse);
  public static final WireMessageType<WireFailure> FAILURE =
    new WireMessageType<>(9, "failure", WireFailure::write, WireFailure::read);
  public static final WireMessageType<InstallSnapshot> INSTALL_SNAPSHOT =
    new WireMessageType<>(10, "InstallSnapshot", ProtocolFields::write, ProtocolFields::installSnapshot);
  public static final WireMessageType<InstallSnapshotResponse> INSTALL_SNAPSHOT_RESPONSE =
    new WireMessageType<>(11, "InstallSnapshotResponse", ProtocolFields::write,
      ProtocolFields::installSnapshotResponse);

  /** A message with the name of its group. */
  public static final WireMessageType<Addressed> ADDRESSED =
    new WireMessageType<>(12, "Addressed", Addressed::write, Addressed::read);

  /** Starts a client's exchange: the client sends its maximum response size, and the server the exchange's lifetime. */
  public static final WireMessageType<Long> GREETING =
    new WireMessageType<>(13, "greeting", WireWriter::number, in -> in.number("limit"));

  /** A client's command or query. */
  public static final WireMessageType<RouteRequest> ROUTE_REQUEST =
    new WireMessageType<>(14, "RouteRequest", ServiceFields::write, ServiceFields::routeRequest);
  public static final WireMessageType<RouteAnswer> ROUTE_ANSWER =
    new WireMessageType<>(15, "RouteAnswer", ServiceFields::write, ServiceFields::routeAnswer);

  /** A batch and its responses exist from {@link WireVersion#BATCHES} on. */
  public static final WireMessageType<CommandBatchRequest> COMMAND_BATCH =
    new WireMessageType<>(16, "CommandBatchRequest", ServiceFields::write, ServiceFields::commandBatch);
  public static final WireMessageType<CommandBatchResponse> COMMAND_BATCH_RESPONSE =
    new WireMessageType<>(17, "CommandBatchResponse", ServiceFields::write, ServiceFields::commandBatchResponse);

  public static final List<WireMessageType<?>> ALL = List.of(APPEND_ENTRIES, APPEND_ENTRIES_RESPONSE, REQUEST_VOTE,
    REQUEST_VOTE_RESPONSE, COMMAND_REQUEST, COMMAND_RESPONSE, JOIN_REQUEST, JOIN_RESPONSE, FAILURE,
    INSTALL_SNAPSHOT, INSTALL_SNAPSHOT_RESPONSE, ADDRESSED, GREETING, ROUTE_REQUEST, ROUTE_ANSWER, COMMAND_BATCH,
    COMMAND_BATCH_RESPONSE);

  private final int code;
  private final String name;
  private final BiConsumer<WireWriter, T> write;
  private final Function<WireReader, T> read;

  private WireMessageType(int code, String name, BiConsumer<WireWriter, T> write, Function<WireReader, T> read) {
    this.code = code;
    this.name = name;
    this.write = write;
    this.read = read;
  }

  /**
   * The type of an encoded message.
   *
   * @throws MalformedMessageException if the version or the type is unknown
   */
  public static WireMessageType<?> of(Buffer bytes) {
    // every message passes here before it is decoded, so a valid header is read without creating a reader
    if (bytes.length() >= 2 && isKnownVersion(bytes.getByte(0)) && isKnownCode(bytes.getByte(1))) {
      return ALL.get(bytes.getByte(1) - 1);
    }
    return header(new WireReader(bytes));
  }

  private static boolean isKnownVersion(int version) {
    return version >= WireVersion.OLDEST && version <= WireVersion.NEWEST;
  }

  private static boolean isKnownCode(int code) {
    return code >= 1 && code <= ALL.size();
  }

  private static WireMessageType<?> header(WireReader in) {
    int version = in.octet("version");
    if (!isKnownVersion(version)) {
      throw in.malformed("version is " + version + ", but this server " + WireVersion.known()
        + ": upgrade the older of the two");
    }
    int code = in.octet("kind");
    if (!isKnownCode(code)) {
      throw in.malformed("kind is " + code + " and must be 1 to " + ALL.size());
    }
    return ALL.get(code - 1);
  }

  /** Encodes a message in the oldest version. */
  public Buffer encode(T message) {
    Buffer out = Buffer.buffer();
    WireWriter writer = new WireWriter(out, WireVersion.OLDEST);
    write(writer, message);
    writer.end();
    return out;
  }

  void write(WireWriter out, T message) {
    out.octet(out.version());
    out.octet(code);
    write.accept(out, message);
  }

  /** Decodes a response, which is either a message of this type or a failure that the server has sent. */
  public Future<T> decodeAnswer(Buffer bytes) {
    return of(bytes) == FAILURE ? Future.failedFuture(FAILURE.decode(bytes).toException())
      : Future.succeededFuture(decode(bytes));
  }

  /**
   * Decodes a message of this type.
   *
   * @throws MalformedMessageException if the bytes are anything else
   */
  public T decode(Buffer bytes) {
    WireReader in = new WireReader(bytes);
    WireMessageType<?> found = header(in);
    if (found != this) {
      throw in.malformed("expected " + this + " and found " + found);
    }
    try {
      T message = read.apply(in);
      in.end();
      return message;
    } catch (MalformedMessageException e) {
      throw new MalformedMessageException(name + ": " + e.getMessage());
    } catch (IllegalArgumentException e) {
      // each field is valid, but the record rejects their combination
      throw new MalformedMessageException(name + ": "
        + in.malformed(String.valueOf(e.getMessage())).getMessage());
    }
  }

  /** The name for error messages. */
  @Override
  public String toString() {
    return name;
  }
}
