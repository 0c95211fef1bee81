package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.TextChunks;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * A state machine in which the first byte of a command or query selects the size of the result. Its state is the total
 * size of all commands.
 */
final class SizedMachine implements StateMachine {

  /**
   * Result sizes around three limits: the size of a bulk message on a connection, the size of an append request, and
   * the size of the results that sessions remember.
   */
  static final List<Integer> RESULT_BYTES = List.of(0, 1, 100, 70_000, 1 << 20, 3 << 20, 17 << 20);

  private long applied;

  /**
   * Returns a command or query of {@code ownBytes} bytes that asks for a result of {@code resultBytes} bytes.
   * {@code ownBytes} must be at least 1.
   */
  static Buffer asking(int resultBytes, int ownBytes) {
    return Buffer.buffer(new byte[ownBytes]).setByte(0, (byte) RESULT_BYTES.indexOf(resultBytes));
  }

  /** The total size in bytes of all commands so far. */
  long applied() {
    return applied;
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    applied += command.length();
    return query(command);
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return Future.succeededFuture(Buffer.buffer(new byte[RESULT_BYTES.get(query.getByte(0))]));
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return Future.succeededFuture(Optional.of(new TextChunks(List.of(Long.toString(applied)))));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    return TextChunks.read(chunks, lines -> applied = Long.parseLong(lines.get(0)));
  }
}
