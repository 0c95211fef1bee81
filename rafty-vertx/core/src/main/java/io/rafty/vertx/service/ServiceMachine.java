package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChangePage;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Printable;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.guard.ScheduledFailure;
import io.rafty.vertx.service.json.Copy;
import io.rafty.vertx.service.json.Digest;
import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.Shapes;
import io.rafty.vertx.service.json.UnknownKindException;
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
import java.util.OptionalLong;
import java.util.function.Supplier;

/** The state of a {@link Service} on one server. */
final class ServiceMachine<S, E> implements StateMachine {

  /** As a command, it only brings the time. As a query, it asks for the number of the last event. */
  static final Buffer NOTHING = Buffer.buffer("{}");

  /** The most scheduled commands in one turn, so that the event loop is not held up. */
  private static final int DUE_AT_ONCE = 1000;
  /** So much of the state's JSON is in its digest, which commands wait for: about a millisecond. */
  private static final int DIGEST_BYTES = 128 << 10;
  private static final int SHOWN = 200;
  private static final String WORKERS = "rafty-service";
  private static final Shape LEDGER = Shapes.withoutVersions(Ledger.class);

  /** The two values of a snapshot. */
  private record Image(Ledger ledger, Object state) {
  }

  private final Service<S, E> service;
  /** For commands in the log: one that cannot be read stops this server, if the leader could read it. */
  private final Codec<Command<?>> logged;
  private Ledger ledger = new Ledger();
  private Object state;

  ServiceMachine(Service<S, E> service) {
    this.service = service;
    this.logged = Codec.of(service.commands()::encode, bytes -> decode(bytes, ledger.version()));
    this.state = service.newState();
  }

  private Command<?> decode(Buffer bytes, int version) {
    return (Command<?>) Objects.requireNonNull(Json.decode(service.commandShape(), bytes,
      new Shape.Rules(version, Shape.Use.REQUEST)));
  }

  @Override
  public String application() {
    return service.name();
  }

  @Override
  public int machineVersion() {
    return service.version();
  }

  @Override
  public void versionReached(int version) {
    requireVersion(version);
    if (version > ledger.version() && service.stateVersion() > ledger.version()) {
      emptyNewFields();
    }
    ledger.version(version);
  }

  /** What a server has put into them depends on when it was upgraded, and on the snapshot from which it has begun. */
  private void emptyNewFields() {
    Copy copy = Copy.in(ledger.version());
    Object emptied = Objects.requireNonNull(copy.of(service.stateShape(), state));
    if (copy.hasEmptied()) {
      copy.requireFaithful();
      state = emptied;
    }
  }

  private void requireVersion(int version) {
    if (version > service.version()) {
      throw new IllegalStateException("all members have had version " + version + " of '" + service.name()
        + "', but this server has version " + service.version() + ": upgrade it");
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
  public Future<Buffer> apply(long index, Buffer command) {
    return apply(index, ledger.time(), command);
  }

  @Override
  public Future<Buffer> apply(long index, long clusterMillis, Buffer bytes) {
    Optional<Command<?>> command = NOTHING.equals(bytes) ? Optional.empty() : Optional.of(logged.command(bytes));
    ledger.advance(clusterMillis);
    applyDue();
    if (command.isEmpty()) {
      // if more is due, the next alarm follows
      return Future.succeededFuture(Buffer.buffer());
    }
    Optional<Context> context = Optional.ofNullable(Vertx.currentContext());
    while (context.isEmpty() && ledger.dueKey().isPresent()) {
      applyDue();
    }
    if (ledger.dueKey().isEmpty()) {
      return Future.succeededFuture(run(command.get(), false));
    }
    return Future.future(result -> catchUp(context.orElseThrow().owner(), command.get(), result));
  }

  /** A command must see nothing that has expired. A timer, so that the event loop reads from the network meanwhile. */
  private void catchUp(Vertx vertx, Command<?> command, Promise<Buffer> result) {
    vertx.timer(1).onComplete(later -> Guard.run(() -> {
      applyDue();
      if (ledger.dueKey().isPresent()) {
        catchUp(vertx, command, result);
      } else {
        result.complete(run(command, false));
      }
    }).ifPresent(result::tryFail), result::tryFail);
  }

  private void applyDue() {
    for (int i = 0; i < DUE_AT_ONCE && ledger.dueKey().isPresent(); i++) {
      String key = ledger.dueKey().orElseThrow();
      String json = ledger.cancel(key).orElseThrow().command();
      Guard.run(() -> run(logged.decode(Buffer.buffer(json)), true)).ifPresent(thrown -> {
        if (thrown instanceof OutOfMemoryError error) {
          throw error;
        }
        // nobody waits for a refusal, and every server has given it
        if (!(thrown instanceof CommandFailedException)) {
          throw new ScheduledFailure("the command that was scheduled as '" + shown(key) + "', " + shown(json)
            + ", has failed: " + thrown, thrown);
        }
      });
    }
  }

  private static String shown(String text) {
    return Printable.of(text.substring(0, Math.min(text.length(), SHOWN)));
  }

  private Buffer run(Command<?> command, boolean scheduled) {
    Step<E> step = new Step<>(service, ledger, scheduled);
    Buffer result = service.apply(state, command, step);
    step.commit();
    return result;
  }

  @Override
  public Optional<Alarm> nextAlarm() {
    return ledger.nextDue().map(due -> new Alarm(due, NOTHING));
  }

  @Override
  public Future<ChangePage> changesAfter(long number) {
    return Future.succeededFuture(ledger.after(number));
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return query(ledger.time(), query);
  }

  @Override
  public Future<Buffer> query(long clusterMillis, Buffer bytes) {
    if (NOTHING.equals(bytes)) {
      return Future.succeededFuture(Buffer.buffer(Long.toString(ledger.lastChange())));
    }
    return Guard.call(() -> Future.succeededFuture(service.answer(state, service.queries().command(bytes),
      new Moment(Math.max(clusterMillis, ledger.time()), ledger.version(), ledger.lastChange()))));
  }

  /** Commands wait only for a copy of the collections, whose records are shared. They go on while that is written. */
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    Optional<Context> context = Optional.ofNullable(Vertx.currentContext());
    return onWorker(context, this::copy).map(image -> {
      Future<Deque<Buffer>> written = onWorker(context, () -> Json.chunks(out -> {
        LEDGER.write(out, image.ledger(), Shape.Rules.LENIENT);
        service.stateShape().write(out, image.state(), rules(image.ledger()));
      }));
      return Optional.of(() -> written.map(chunks -> Optional.ofNullable(chunks.poll())));
    });
  }

  private Image copy() {
    Copy copy = Copy.in(ledger.version());
    Image image = new Image((Ledger) Objects.requireNonNull(copy.of(LEDGER, ledger)),
      Objects.requireNonNull(copy.of(service.stateShape(), state)));
    copy.requireFaithful();
    return image;
  }

  private static Shape.Rules rules(Ledger of) {
    return new Shape.Rules(of.version(), Shape.Use.STATE);
  }

  /** The results of scheduled commands are left out, since another version may give other ones. */
  @Override
  public Future<OptionalLong> stateDigest() {
    return Guard.call(() -> Future.succeededFuture(OptionalLong.of(ledger.digest(ledger.version() == service.version())
      + Digest.of(service.stateShape(), state, rules(ledger), DIGEST_BYTES))));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Optional<Context> context = Optional.ofNullable(Vertx.currentContext());
    List<byte[]> all = new ArrayList<>();
    return chunks.forEach(chunk -> all.add(chunk.getBytes()))
      .compose(read -> onWorker(context, () -> (Image) Objects.requireNonNull(Json.read(all, this::image)))
        .map(image -> {
          ledger = image.ledger();
          state = image.state();
          return image;
        })).mapEmpty();
  }

  private Image image(JsonParser in) throws IOException {
    Ledger read = (Ledger) Objects.requireNonNull(Json.next(in, LEDGER, Shape.Rules.LENIENT));
    if (read.format() != Ledger.FORMAT) {
      throw new IllegalStateException("the snapshot of '" + service.name() + "' has format " + read.format()
        + ", but this release reads " + Ledger.FORMAT + ": upgrade rafty-vertx on this server");
    }
    requireVersion(read.version());
    return new Image(read.restored(), Objects.requireNonNull(Json.next(in, service.stateShape(), rules(read))));
  }

  /** A simulation has no context, and no event loop to spare. */
  private static <T> Future<T> onWorker(Optional<Context> context, Supplier<T> work) {
    if (context.isEmpty()) {
      return Guard.call(() -> Future.succeededFuture(work.get()));
    }
    // not the workers of Vert.x, behind whose queue of the application's tasks all commands would wait
    return Future.future(done -> context.get().runOnContext(now -> Guard.call(() -> {
      WorkerExecutor workers = context.get().owner().createSharedWorkerExecutor(WORKERS);
      return workers.executeBlocking(work::get, false).andThen(over -> workers.close());
    }).onComplete(done)));
  }

  /** The leader's check before the log. What it accepts means the same in the next version. */
  private final class Admission implements Codec<Object> {

    @Override
    public Buffer encode(Object command) {
      return logged.encode((Command<?>) command);
    }

    @Override
    public Object decode(Buffer bytes) {
      return NOTHING.equals(bytes) ? bytes : logged.decode(bytes);
    }

    @Override
    public Object command(Buffer bytes) {
      try {
        return decode(bytes);
      } catch (UnknownKindException e) {
        throw new CommandFailedException(Service.UNKNOWN_COMMAND, String.valueOf(e.getMessage()));
      } catch (CommandFailedException own) {
        throw own;
      } catch (Exception e) {
        return Codec.super.command(bytes);
      }
    }
  }
}
