package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChangePage;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.Shapes;
import io.rafty.vertx.service.json.UnknownKindException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** The state of a {@link Service} on one server. */
final class ServiceMachine<S, E> implements StateMachine {

  /** As a command, it only brings the time. As a query, it asks for the number of the last event. */
  static final Buffer NOTHING = Buffer.buffer("{}");

  /** The most scheduled commands for one entry, so that the event loop is not held up. The next alarm follows. */
  private static final int DUE_AT_ONCE = 1000;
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
    this.state = Objects.requireNonNull(Json.decode(service.stateShape(), NOTHING, Shape.Rules.LENIENT));
  }

  private Command<?> decode(Buffer bytes, int version) {
    return (Command<?>) Objects.requireNonNull(Json.decode(service.commandShape(), bytes,
      new Shape.Rules(version, true)));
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
    ledger.version(version);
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
    applyDue(index);
    return Future.succeededFuture(command.map(given -> run(index, given)).orElseGet(Buffer::buffer));
  }

  private void applyDue(long index) {
    for (int i = 0; i < DUE_AT_ONCE; i++) {
      Optional<Ledger.Timer> due = ledger.takeDue();
      if (due.isEmpty()) {
        return;
      }
      try {
        run(index, logged.decode(Buffer.buffer(due.get().command())));
      } catch (CommandFailedException refused) {
        // nobody waits for it, and every server has refused it
      }
    }
  }

  private Buffer run(long index, Command<?> command) {
    Step<E> step = new Step<>(service, ledger, index);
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
    return onWorker(context, () -> new Image((Ledger) LEDGER.copyValue(ledger), service.stateShape().copyValue(state)))
      .map(image -> {
        Future<Deque<Buffer>> written = onWorker(context, () -> Json.chunks(out -> {
          LEDGER.write(out, image.ledger(), Shape.Rules.LENIENT);
          service.stateShape().write(out, image.state(), Shape.Rules.LENIENT);
        }));
        return Optional.of(() -> written.map(chunks -> Optional.ofNullable(chunks.poll())));
      });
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
    return new Image(read.restored(), Objects.requireNonNull(Json.next(in, service.stateShape(), Shape.Rules.LENIENT)));
  }

  /** A simulation has no context, and no event loop to spare. */
  private static <T> Future<T> onWorker(Optional<Context> context, Supplier<T> work) {
    return context.isPresent() ? context.get().executeBlocking(work::get, false)
      : Guard.call(() -> Future.succeededFuture(work.get()));
  }

  /** The leader's check before the log. A command may be applied before or after the next version is reached. */
  private final class Admission implements Codec<Object> {

    @Override
    public Buffer encode(Object command) {
      return logged.encode((Command<?>) command);
    }

    @Override
    public Object decode(Buffer bytes) {
      if (NOTHING.equals(bytes)) {
        return bytes;
      }
      Command<?> command = logged.decode(bytes);
      return ledger.version() < service.version() ? service.commands().decode(bytes) : command;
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
