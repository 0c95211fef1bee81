package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChangePage;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Printable;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.service.json.InvalidInputException;
import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.JsonPrefixChecksum;
import io.rafty.vertx.service.json.SnapshotLayout;
import io.rafty.vertx.service.json.StrictRequestValidator;
import io.rafty.vertx.service.json.TypeSerializer;
import io.rafty.vertx.service.json.UnknownJsonNameException;
import io.rafty.vertx.service.loop.EventRetainingStateMachine;
import io.rafty.vertx.service.loop.HandlerTimer;
import io.rafty.vertx.service.loop.PendingBackgroundWork;
import io.rafty.vertx.service.loop.ServiceMachine;
import io.rafty.vertx.spi.RaftMeasurements.HandlerKind;
import io.rafty.vertx.spi.RaftMeasurements.HandlerOutcome;
import io.rafty.vertx.transaction.AllFieldsMarker;
import io.rafty.vertx.transaction.IncompatibleCodeException;
import io.rafty.vertx.transaction.RemovedNames;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;

/**
 * The logic shared by {@code Service.create} and {@code Service.of}: versions, command validation, queries, alarms and
 * events.
 */
abstract sealed class AbstractServiceStateMachine<S, E>
    implements StateMachine, ServiceMachine, EventRetainingStateMachine
    permits ReplayingServiceStateMachine, TransactionalServiceStateMachine {

  /** An empty request. As a command, it only advances the time. As a query, it returns the number of the last event. */
  static final Buffer NOTHING = Buffer.buffer(PendingBackgroundWork.NO_COMMAND);

  /**
   * The digest covers only this many bytes of the state's JSON, because commands wait while it is computed. That takes
   * about a millisecond.
   */
  private static final int DIGEST_BYTES = 128 << 10;
  private static final int MAX_SHOWN_CHARS = 200;

  final Service<S, E> service;
  /** The codec for commands in the version that all members have reached. */
  final Codec<Command<?>> logged;
  ServiceMetadata metadata = new ServiceMetadata();
  /** The reason why the last snapshot was left unread; empty if the snapshot was read. */
  Optional<LaterVersionException> unreadSnapshot = Optional.empty();
  HandlerTimer handlerTimer = HandlerTimer.NONE;
  /** True once {@link #eraseHistory} was called. A restore must then turn on erasure in the new metadata too. */
  private boolean erases;

  AbstractServiceStateMachine(Service<S, E> service) {
    this.service = service;
    this.logged = Codec.of(service.commands()::encode, this::decode);
  }

  /** The application's state. */
  abstract Object state();

  /** Applies a checksum function to the application's state and its serializer. */
  abstract long checksumOfState(ToLongBiFunction<TypeSerializer, Object> checksum);

  /** Decodes a command that a leader has accepted, or a handler has scheduled. */
  final Command<?> decode(Buffer bytes) {
    return (Command<?>) Objects.requireNonNull(Json.decode(service.commandSerializer(), bytes,
      new TypeSerializer.Rules(metadata.version(), TypeSerializer.Use.REQUEST)));
  }

  /** Decodes a new command with all checks. */
  Object decodeNew(Buffer bytes) {
    return Json.decodeInput(service.commandSerializer(), bytes, metadata.version(), TypeSerializer.View.STORED,
      StrictRequestValidator.ofCommand(service.isTransactional()));
  }

  /** Runs the handler of a query. */
  Buffer guarded(String name, Buffer query, Supplier<Buffer> handler) {
    return handler.get();
  }

  @Override
  public void useTimer(HandlerTimer timer) {
    handlerTimer = timer;
  }

  /** Runs and times a handler that either returns its result or throws. */
  final Buffer timed(HandlerKind kind, Object request, Supplier<Buffer> handler) {
    long started = handlerTimer.start();
    HandlerOutcome outcome = HandlerOutcome.FAILED;
    try {
      Buffer result = handler.get();
      outcome = HandlerOutcome.OK;
      return result;
    } catch (CommandFailedException e) {
      outcome = e.code().equals(CommandFailedException.HANDLER_FAILED) ? HandlerOutcome.FAILED
        : HandlerOutcome.REJECTED;
      throw e;
    } catch (RejectedException e) {
      outcome = HandlerOutcome.REJECTED;
      throw e;
    } finally {
      handlerTimer.stop(kind, request, outcome, started);
    }
  }

  /**
   * Returns the failure for a request that cannot be decoded. {@code Service.of} keeps status 422 for requests that
   * earlier releases could not read either, because old clients expect that status.
   *
   * @param request "command" or "query"
   */
  private CommandFailedException refusal(String request, Exception failure) {
    String why = "the " + request + " cannot be read: " + failure.getMessage();
    if (failure instanceof InvalidInputException invalid && (invalid.kind() == InvalidInputException.Kind.UNSAFE
      || invalid.kind() == InvalidInputException.Kind.TOO_LARGE)) {
      return new CommandFailedException(invalid.status(), "", why);
    }
    return service.isTransactional() ? new CommandFailedException(400, "", why) : new CommandFailedException(why);
  }

  @Override
  public String application() {
    return service.name();
  }

  @Override
  public int machineVersion() {
    return service.version();
  }

  void requireVersion(int version) {
    if (version > service.version()) {
      throw new LaterVersionException(service, version, false);
    }
  }

  /**
   * Handles the failure of a restore. A snapshot of a later version is left unread, and the restore succeeds without a
   * state, so that the node can still vote. The node then announces the snapshot's version, which this code rejects
   * just as it rejects that version in the log.
   */
  final Future<Void> restoreFailed(Throwable failure) {
    if (failure instanceof LaterVersionException later) {
      unreadSnapshot = Optional.of(later);
      return Future.succeededFuture();
    }
    return Future.failedFuture(failure instanceof UnknownJsonNameException
      ? new IllegalArgumentException(failure.getMessage() + ". " + RemovedNames.ADVICE, failure) : failure);
  }

  /** Throws if the last snapshot was left unread. The empty state must not be read, changed or saved. */
  final void requireSnapshotRead() {
    if (unreadSnapshot.isPresent()) {
      throw new IncompatibleCodeException(service.name(), String.valueOf(unreadSnapshot.get().getMessage()), null);
    }
  }

  @Override
  public boolean borrowsCommands() {
    return true;
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return Optional.of(new Admission());
  }

  @Override
  public Optional<Alarm> nextAlarm() {
    long due = Math.min(earliestTimer(), metadata.timerQueue().nextRetry());
    return due == Long.MAX_VALUE ? Optional.empty() : Optional.of(new Alarm(due, NOTHING));
  }

  /** The time of the first committed timer that is not postponed; {@link Long#MAX_VALUE} if there is none. */
  long earliestTimer() {
    return metadata.timerQueue().earliest(Set.of());
  }

  @Override
  public long eventBytes() {
    return metadata.eventHeapBytes();
  }

  @Override
  public long backlogBytes() {
    return metadata.backlogHeapBytes();
  }

  @Override
  public void dropEvents(long keptBytes) {
    metadata.dropOldEvents(Long.MAX_VALUE, keptBytes);
  }

  @Override
  public void eraseHistory() {
    erases = true;
    metadata.eraseOldEvents();
  }

  @Override
  public Optional<String> whyHistoryRemains() {
    return metadata.whyErasureIsDelayed(service.name());
  }

  @Override
  public Future<ChangePage> changesAfter(long number) {
    return Future.succeededFuture(metadata.after(number));
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return query(metadata.time(), query);
  }

  @Override
  public Future<Buffer> query(long clusterMillis, Buffer bytes) {
    if (NOTHING.equals(bytes)) {
      return Future.succeededFuture(Buffer.buffer(Long.toString(metadata.lastChange())));
    }
    return ExceptionSafeCalls.call(() -> {
      Query<?> query = decodeQuery(bytes);
      Moment now = new Moment(Math.max(clusterMillis, metadata.time()), metadata.version(), metadata.lastChange());
      TypeSerializer.View view = AllFieldsMarker.asksForAllFields(bytes) ? TypeSerializer.View.STORED
        : TypeSerializer.View.REDACTED;
      return Future.succeededFuture(timed(HandlerKind.QUERY, query,
        () -> guarded(query.getClass().getSimpleName(), bytes, () -> service.answer(state(), query, now, view))));
    });
  }

  private Query<?> decodeQuery(Buffer bytes) {
    try {
      return (Query<?>) Json.decodeInput(service.querySerializer(), bytes, Integer.MAX_VALUE,
        TypeSerializer.View.STORED,
        StrictRequestValidator.ofQuery(service.isTransactional()));
    } catch (Exception e) {
      throw e instanceof CommandFailedException own && service.isTransactional() ? own
        : e instanceof UnknownJsonNameException ? new CommandFailedException(Service.UNKNOWN_COMMAND,
          "the query cannot be read: " + e.getMessage()) : refusal("query", e);
    }
  }

  /** The digest leaves out the results of scheduled commands, because another version may produce different results. */
  @Override
  public Future<OptionalLong> stateDigest() {
    return ExceptionSafeCalls.call(() ->
      Future.succeededFuture(OptionalLong.of(metadata.digest(metadata.version() == service.version())
      + checksumOfState((serializer, state) ->
        JsonPrefixChecksum.of(serializer, state, rules(metadata).in(TypeSerializer.View.DIGEST), DIGEST_BYTES)))));
  }

  static TypeSerializer.Rules rules(ServiceMetadata of) {
    return new TypeSerializer.Rules(of.version(), TypeSerializer.Use.STATE);
  }

  /** Reads the first value of a snapshot. The caller must check its version. */
  ServiceMetadata readMetadata(JsonParser in) throws IOException {
    ServiceMetadata read = (ServiceMetadata) Objects.requireNonNull(
      Json.next(in, ServiceMetadata.SERIALIZER, TypeSerializer.Rules.LENIENT));
    if (SnapshotLayout.of(read.format()).isEmpty()) {
      throw new IllegalStateException("the snapshot of '" + service.name() + "' has format " + read.format()
        + ", but this release reads " + SnapshotLayout.REPLAYING.format() + " to " + SnapshotLayout.NEWEST.format()
        + ": upgrade rafty-vertx on this server");
    }
    if (erases) {
      read.eraseOldEvents();
    }
    return read;
  }

  static String shown(String text) {
    return Printable.prefix(text, MAX_SHOWN_CHARS);
  }

  /** Validates a command on the leader, before it is logged. An accepted command means the same in later versions. */
  private final class Admission implements Codec<Object> {

    @Override
    public Buffer encode(Object command) {
      return logged.encode((Command<?>) command);
    }

    @Override
    public Object decode(Buffer bytes) {
      return NOTHING.equals(bytes) ? bytes : decodeNew(bytes);
    }

    @Override
    public Object command(Buffer bytes) {
      try {
        return decode(bytes);
      } catch (UnknownJsonNameException e) {
        throw new CommandFailedException(Service.UNKNOWN_COMMAND, String.valueOf(e.getMessage()));
      } catch (CommandFailedException own) {
        throw own;
      } catch (Exception e) {
        throw refusal("command", e);
      }
    }
  }
}
