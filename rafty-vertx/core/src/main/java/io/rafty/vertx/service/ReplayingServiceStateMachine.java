package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.safecalls.ScheduledTaskFailure;
import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.RoundTripCopy;
import io.rafty.vertx.service.json.SnapshotLayout;
import io.rafty.vertx.service.json.TypeSerializer;
import io.rafty.vertx.spi.RaftMeasurements.HandlerKind;
import io.rafty.vertx.transaction.HandlerReplayingStateMachine;
import io.rafty.vertx.transaction.WrongStateMachineKindException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;

/** The state machine of a {@code Service.of} service, in which every server runs every handler. */
final class ReplayingServiceStateMachine<S, E> extends AbstractServiceStateMachine<S, E>
    implements HandlerReplayingStateMachine {

  /** The maximum number of scheduled commands in one event loop task, so that the event loop is not blocked. */
  private static final int MAX_DUE_COMMANDS_PER_TURN = 1000;
  private static final String WORKERS = "rafty-service";

  /** The content of a snapshot: the metadata and the application's state. */
  private record Image(ServiceMetadata metadata, Object state) {
  }

  private Object state;

  ReplayingServiceStateMachine(Service<S, E> service) {
    super(service);
    this.state = service.newState();
  }

  @Override
  Object state() {
    requireSnapshotRead();
    return state;
  }

  @Override
  long checksumOfState(ToLongBiFunction<TypeSerializer, Object> checksum) {
    return checksum.applyAsLong(service.stateSerializer(), state());
  }

  @Override
  public void versionReached(int version) {
    requireVersion(version);
    if (version > metadata.version() && service.stateVersion() > metadata.version()) {
      emptyNewFields();
    }
    metadata.version(version);
  }

  /**
   * Resets the fields that are newer than the cluster's version. Their content may differ between servers, because it
   * depends on when a server was upgraded, and on the snapshot from which it started.
   */
  private void emptyNewFields() {
    RoundTripCopy copy = RoundTripCopy.in(metadata.version());
    Object emptied = Objects.requireNonNull(copy.of(service.stateSerializer(), state));
    if (copy.hasEmptied()) {
      copy.requireFaithful();
      state = emptied;
    }
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return apply(index, metadata.time(), command);
  }

  @Override
  public Future<Buffer> apply(long index, long clusterMillis, Buffer bytes) {
    requireSnapshotRead();
    Optional<Command<?>> command = NOTHING.equals(bytes) ? Optional.empty() : Optional.of(logged.command(bytes));
    metadata.advance(clusterMillis);
    applyDue();
    if (command.isEmpty()) {
      // if more scheduled commands are due, the next alarm applies them
      return Future.succeededFuture(Buffer.buffer());
    }
    Optional<Context> context = Optional.ofNullable(Vertx.currentContext());
    while (context.isEmpty() && metadata.dueKey().isPresent()) {
      applyDue();
    }
    if (metadata.dueKey().isEmpty()) {
      return Future.succeededFuture(run(command.get(), false));
    }
    return Future.future(result -> catchUp(context.orElseThrow().owner(), command.get(), result));
  }

  /**
   * Applies all due scheduled commands before the command, which must not see expired data. The scheduled commands run
   * in batches, with a short pause in which the event loop can read from the network.
   */
  private void catchUp(Vertx vertx, Command<?> command, Promise<Buffer> result) {
    vertx.timer(1).onComplete(later -> ExceptionSafeCalls.run(() -> {
      applyDue();
      if (metadata.dueKey().isPresent()) {
        catchUp(vertx, command, result);
      } else {
        result.complete(run(command, false));
      }
    }).ifPresent(result::tryFail), result::tryFail);
  }

  private void applyDue() {
    for (int i = 0; i < MAX_DUE_COMMANDS_PER_TURN && metadata.dueKey().isPresent(); i++) {
      String key = metadata.dueKey().orElseThrow();
      String json = metadata.cancel(key).orElseThrow().command();
      ExceptionSafeCalls.run(() -> run(logged.decode(Buffer.buffer(json)), true)).ifPresent(thrown -> {
        if (thrown instanceof OutOfMemoryError error) {
          throw error;
        }
        // a rejection is ignored: no caller is waiting, and it is the same on every server
        if (!(thrown instanceof CommandFailedException)) {
          throw new ScheduledTaskFailure("the command that was scheduled as '" + shown(key) + "', " + shown(json)
            + ", has failed: " + thrown, thrown);
        }
      });
    }
  }

  private Buffer run(Command<?> command, boolean scheduled) {
    Step<E> step = new Step<>(service, metadata, scheduled, null, null, new ArrayList<>());
    Buffer result = timed(scheduled ? HandlerKind.TIMER : HandlerKind.COMMAND, command,
      () -> service.apply(state, command, step));
    step.effects().forEach(effect -> effect.applyTo(metadata, service.keptBytes()));
    return result;
  }

  /**
   * Commands wait only while the collections are copied, and continue while the copy is serialized. The copy shares the
   * immutable records with the state.
   */
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    Optional<Context> context = Optional.ofNullable(Vertx.currentContext());
    return onWorker(context, this::copy).map(image -> {
      Future<Deque<Buffer>> written = onWorker(context, () -> Json.chunks(out -> {
        image.metadata().write(out);
        service.stateSerializer().write(out, image.state(), rules(image.metadata()));
      }));
      return Optional.of(() -> written.map(chunks -> Optional.ofNullable(chunks.poll())));
    });
  }

  @Override
  public boolean mayBeUnsavable() {
    RoundTripCopy sample = RoundTripCopy.sample(metadata.version());
    return ExceptionSafeCalls.run(() -> {
      sample.of(service.stateSerializer(), state);
      sample.requireFaithful();
    }).isPresent();
  }

  @Override
  public List<String> warnings() {
    return service.warnings();
  }

  private Image copy() {
    requireSnapshotRead();
    RoundTripCopy copy = RoundTripCopy.in(metadata.version());
    Image image = new Image(
      (ServiceMetadata) Objects.requireNonNull(copy.of(ServiceMetadata.SERIALIZER, metadata)),
      Objects.requireNonNull(copy.of(service.stateSerializer(), state)));
    copy.requireFaithful();
    metadata.copyEventsTo(image.metadata());
    return image;
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    // release the old state first, because the heap may not have room for both states
    state = service.newState();
    return StreamingSnapshotParser.read(chunks, this::image).map(Image.class::cast).map(image -> {
      metadata = image.metadata();
      state = image.state();
      unreadSnapshot = Optional.empty();
      return image;
    }).<Void>mapEmpty().recover(this::restoreFailed);
  }

  private Image image(JsonParser in) throws IOException {
    ServiceMetadata read = readMetadata(in);
    requireVersion(read.version());
    if (read.format() != SnapshotLayout.REPLAYING.format()) {
      throw new WrongStateMachineKindException(service.name(), false);
    }
    return new Image(read.restored(), Objects.requireNonNull(Json.next(in, service.stateSerializer(), rules(read))));
  }

  /** Runs work on a worker thread, or directly in a simulation, which has no context and no event loop. */
  private static <T> Future<T> onWorker(Optional<Context> context, Supplier<T> work) {
    if (context.isEmpty()) {
      return ExceptionSafeCalls.call(() -> Future.succeededFuture(work.get()));
    }
    // use a separate pool: in the default pool of Vert.x, all commands would wait behind the application's tasks
    return Future.future(done -> context.get().runOnContext(now -> ExceptionSafeCalls.call(() -> {
      WorkerExecutor workers = context.get().owner().createSharedWorkerExecutor(WORKERS);
      return workers.executeBlocking(work::get, false).andThen(over -> workers.close());
    }).onComplete(done)));
  }
}
