package io.rafty.vertx.internal.session;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import io.rafty.vertx.internal.spi.LeaderExecutedStateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A state machine of version 1 whose handler appends its command to a text, and returns the text that it then sees. It
 * cannot decode the command "garbage", rejects the command "later", and gives "largest" the largest outcome allowed.
 */
public final class Ledger implements LeaderExecutedStateMachine {

  private final List<String> handled = new ArrayList<>();
  private final List<String> uncommitted = new ArrayList<>();
  private String committed = "";
  private boolean writesAreUndone;
  private boolean inBatch;
  private boolean distinctKeys;
  private int dueTimers;

  /** The commands for which the handler has run. */
  public List<String> handled() {
    return handled;
  }

  public String committed() {
    return committed;
  }

  /** Takes the uncommitted writes out of the state, as a query does. */
  public void undoWrites() {
    writesAreUndone = true;
  }

  /** A timer becomes due, which appends "T". */
  public void addDueTimer() {
    dueTimers++;
  }

  public boolean isInBatch() {
    return inBatch;
  }

  /** Returns the flag {@code distinctKeys} with which the last entry was applied. */
  boolean hadDistinctKeys() {
    return distinctKeys;
  }

  @Override
  public CommandHandlerOutcome evaluate(long clusterMillis, Optional<Buffer> command, int maxBytes,
                                        BooleanSupplier hasTime) {
    String text = command.map(Buffer::toString).orElse("T");
    dueTimers -= command.isEmpty() ? 1 : 0;
    inBatch = true;
    handled.add(text);
    if (text.equals("later")) {
      return CommandHandlerOutcome.rejected(RejectedException.overloaded(OverloadCause.CONSUMER, "later"));
    }
    writesAreUndone &= !uncommitted.isEmpty();
    String seen = writesAreUndone ? committed : committed + String.join("", uncommitted);
    uncommitted.add(text);
    Buffer result = Buffer.buffer(text.equals("largest") ? "x".repeat(maxBytes - text.length()) : seen + text);
    return CommandHandlerOutcome.succeeded(result, Buffer.buffer(text).getBytes(), List.of());
  }

  @Override
  public void applyWrites(long clusterMillis, byte[] writes, boolean byLeader) {
    committed += Buffer.buffer(writes).toString();
    distinctKeys = byLeader;
    if (!uncommitted.isEmpty()) {
      uncommitted.remove(0);
    }
  }

  @Override
  public boolean hasOwnWork(long clusterMillis, long arrivedAt) {
    return dueTimers > 0;
  }

  @Override
  public void endBatch() {
    inBatch = false;
  }

  @Override
  public int uncommittedTransactions() {
    return uncommitted.size();
  }

  @Override
  public boolean hasUncommittedWrites() {
    return !uncommitted.isEmpty() && !writesAreUndone;
  }

  @Override
  public void discardUncommitted() {
    uncommitted.clear();
  }

  @Override
  public int machineVersion() {
    return 1;
  }

  @Override
  public void versionReached(int version) {
    if (version > machineVersion()) {
      throw new IllegalStateException("this code is too old");
    }
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return Optional.of(Codec.<String>of(Buffer::buffer,
      bytes -> bytes.toString().equals("garbage") ? null : bytes.toString()));
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer(committed))));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    committed = Pieces.all(chunks).toString();
    return Future.succeededFuture();
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    throw new AssertionError("the log has a command instead of its outcome");
  }

  @Override
  public void attach() {
  }

  @Override
  public void applyUpgradeRecord(JsonObject record) {
  }

  @Override
  public Optional<IncompatibleCodeException> incompatibility() {
    return Optional.empty();
  }
}
