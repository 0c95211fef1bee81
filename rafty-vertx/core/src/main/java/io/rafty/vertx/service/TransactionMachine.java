package io.rafty.vertx.service;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.UnknownKindException;
import io.rafty.vertx.service.state.Store;
import io.rafty.vertx.service.state.UnstorableException;
import io.rafty.vertx.transaction.Evaluation;
import io.rafty.vertx.transaction.TransactionalMachine;
import io.rafty.vertx.transaction.WrongKindException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of a service of {@link Service#create} on one server. */
final class TransactionMachine<S, E> extends AbstractServiceMachine<S, E> implements TransactionalMachine {

  private static final byte[] NO_WRITES = {};
  private static final Buffer NO_RESULT = Buffer.buffer();

  /** Undoes what the evaluations have done to the ledger, in reverse order. */
  private final Deque<Runnable> ledgerUndo = new ArrayDeque<>();
  private Store store;
  private boolean attached;
  private boolean conversionAllowed;
  private boolean converted;
  private boolean restoring;
  /** The leader checks a command just before it evaluates it, and need not decode it twice. */
  private @Nullable Buffer checkedBytes;
  private @Nullable Command<?> checkedCommand;

  TransactionMachine(Service<S, E> service) {
    super(service);
    this.store = service.newStore();
  }

  @Override
  Object state() {
    if (restoring) {
      throw new RejectedException(RejectedException.Reason.STOPPED, "this server is restoring a snapshot, and has no"
        + " state meanwhile: ask another server");
    }
    return store.state();
  }

  @Override
  Shape stateShape() {
    return store.stateShape();
  }

  @Override
  public void attach() {
    attached = true;
  }

  private void requireAttached() {
    if (!attached) {
      throw new IllegalStateException("the state machine of '" + service.name() + "' is wrapped, or called without a"
        + " node. With Service.create, pass the result of newMachine() itself to the node or to the test kit");
    }
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    requireAttached();
    return super.commandCodec();
  }

  @Override
  public Future<Long> lastApplied() {
    requireAttached();
    return Future.succeededFuture(0L);
  }

  /** The log has a command instead of its writes. */
  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    requireAttached();
    throw new WrongKindException(service.name(), true);
  }

  @Override
  public void versionReached(int version) {
    requireVersion(version);
    ledger.version(version);
    if (version == service.version()) {
      store.removedFields().forget();
    }
  }

  @Override
  Command<?> decode(Buffer bytes) {
    checkedBytes = null;
    Command<?> command = super.decode(bytes);
    checkedBytes = bytes;
    checkedCommand = command;
    return command;
  }

  @Override
  public boolean hasDueTimer(long clusterMillis) {
    return ledger.nextDue().filter(due -> due <= Math.max(clusterMillis, ledger.time())).isPresent();
  }

  @Override
  public Evaluation evaluate(long clusterMillis, Optional<Buffer> command, int maxBytes) {
    if (ledgerUndo.isEmpty()) {
      long lastId = ledger.lastId();
      long time = ledger.time();
      ledgerUndo.push(() -> ledger.reset(lastId, time));
    }
    ledger.advance(clusterMillis);
    if (command.isPresent() && NOTHING.equals(command.get())) {
      return new Evaluation(NO_RESULT, Optional.empty(), NO_WRITES, Optional.empty());
    }
    Optional<String> timer = command.isEmpty() ? ledger.dueKey() : Optional.empty();
    Buffer bytes = command.orElseGet(() -> Buffer.buffer(timer.flatMap(ledger::timer).orElseThrow().command()));
    int mark = store.mark();
    long lastId = ledger.lastId();
    String name = "a command";
    try {
      Command<?> decoded = takeDecoded(bytes);
      name = decoded.getClass().getSimpleName();
      return run(decoded, timer, maxBytes);
    } catch (Throwable thrown) {
      store.undo(mark);
      ledger.reset(lastId, ledger.time());
      return failed(name, timer, thrown);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private Command<?> takeDecoded(Buffer bytes) {
    Command<?> command = checkedBytes == bytes ? Objects.requireNonNull(checkedCommand) : decode(bytes);
    checkedBytes = null;
    checkedCommand = null;
    return command;
  }

  private Evaluation run(Command<?> command, Optional<String> timer, int maxBytes) {
    int mark = store.mark();
    long lastId = ledger.lastId();
    Step<E> step = new Step<>(service, ledger, timer.isPresent());
    timer.ifPresent(step::cancel);
    Buffer result;
    try {
      result = store.handle(() -> service.apply(store.state(), command, step));
    } finally {
      step.end();
    }
    Buffer logged = timer.isPresent() ? NO_RESULT : result;
    byte[] writes = Writes.encode(store, mark, rules(ledger), ledger.lastId() == lastId ? 0 : ledger.lastId(),
      step.effects(), maxBytes - logged.length());
    store.undo(mark);
    List<Effect> effects = Writes.apply(writes, store, ledger);
    store.endTrial(mark);
    effects.forEach(this::tryEffect);
    return new Evaluation(logged, Optional.empty(), writes, Optional.empty());
  }

  /** Handlers cannot see events, so only timers are changed on trial. */
  private void tryEffect(Effect effect) {
    if (!(effect instanceof Effect.Emit)) {
      String key = effect instanceof Effect.Schedule schedule ? schedule.key() : ((Effect.Cancel) effect).key();
      Optional<Ledger.Timer> old = ledger.timer(key);
      ledgerUndo.push(() -> old.ifPresentOrElse(timer -> ledger.schedule(key, timer.due(), timer.command()),
        () -> ledger.cancel(key)));
      effect.applyTo(ledger, service.keptBytes());
    }
  }

  /** A timer is removed even if its command fails, or it would be due forever. */
  private Evaluation failed(String name, Optional<String> timer, Throwable thrown) {
    List<Effect> effects = timer.<Effect>map(Effect.Cancel::new).stream().toList();
    effects.forEach(this::tryEffect);
    byte[] writes = Writes.encode(store, store.mark(), rules(ledger), 0, effects, Integer.MAX_VALUE);
    if (thrown instanceof CommandFailedException refusal) {
      return new Evaluation(NO_RESULT, Optional.of(refusal), writes, Optional.empty());
    }
    if (thrown instanceof UnknownKindException tooNew && timer.isEmpty()) {
      return new Evaluation(NO_RESULT, Optional.of(new CommandFailedException(Service.UNKNOWN_COMMAND,
        String.valueOf(tooNew.getMessage()))), writes, Optional.empty());
    }
    // the text of an exception may contain anything, and the caller may be anyone
    String why = thrown instanceof UnstorableException ? thrown.getMessage() : "the leader has logged the exception";
    return new Evaluation(NO_RESULT, Optional.of(new CommandFailedException(CommandFailedException.HANDLER_FAILED,
      "the handler of " + name + " has failed, and nothing was changed: " + why)), writes,
      Optional.of(new Evaluation.Bug(name + timer.map(key -> ", scheduled as '" + shown(key) + "',").orElse(""),
        thrown)));
  }

  @Override
  public void discardEvaluations() {
    store.undo(0);
    while (!ledgerUndo.isEmpty()) {
      ledgerUndo.pop().run();
    }
  }

  @Override
  public void applyWrites(long clusterMillis, byte[] writes) {
    ledger.advance(clusterMillis);
    store.beginCommit();
    List<Effect> effects = Writes.apply(writes, store, ledger);
    store.commit(writes.length);
    for (Effect effect : effects) {
      effect.applyTo(ledger, service.keptBytes());
    }
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return Guard.call(() -> Future.succeededFuture(Optional.of(TransactionSnapshot.begin(ledger, store))));
  }

  @Override
  public void allowConversion(boolean allowed) {
    conversionAllowed = allowed;
  }

  @Override
  public boolean hasConverted() {
    return converted;
  }

  /** Releases the old state first, so that the heap never holds two. After a failure, the node stops. */
  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    requireAttached();
    restoring = true;
    store.closeSnapshot();
    store = service.newStore();
    ledger = new Ledger();
    Store next = service.newStore();
    boolean mayConvert = conversionAllowed;
    return SnapshotStream.read(chunks, in -> {
      Ledger read = readLedger(in);
      if (read.format() == Ledger.REPLAYING_FORMAT && !mayConvert) {
        throw new WrongKindException(service.name(), true);
      }
      TransactionSnapshot.read(in, read, next);
      return read;
    }).map(read -> {
      ledger = (Ledger) read;
      store = next;
      converted = ledger.format() == Ledger.REPLAYING_FORMAT;
      restoring = false;
      return true;
    }).mapEmpty();
  }
}
