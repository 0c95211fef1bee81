package io.rafty.vertx.scenario;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Adds numbers. Version 1 decodes only numbers up to 9, and later versions decode all numbers. Versions before 3 fail
 * at the number 666.
 */
public final class Tally implements StateMachine {

  private final int version;
  private final Codec<Long> codec;
  private boolean namesCodec = true;
  private boolean hidesSum;
  private boolean digests;
  private boolean takesGarbage;
  private int padding;
  private Future<Void> restoresAfter = Future.succeededFuture();
  private long sum;

  public Tally(int version) {
    this.version = version;
    this.codec = Codec.of(number -> Buffer.buffer(number.toString()), bytes -> {
      long number = Long.parseLong(bytes.toString());
      if (number == -1) {
        throw new OutOfMemoryError("a length in the input was believed");
      }
      if (number > 9 && version < 2) {
        throw new IllegalArgumentException("unknown command");
      }
      return number;
    });
  }

  public Tally withoutCodec() {
    namesCodec = false;
    return this;
  }

  /** Makes the results reveal nothing about the state, so that only the digest can show a divergence. */
  public Tally withDigestOnly() {
    hidesSum = true;
    digests = true;
    return this;
  }

  /** Appends spaces to the result of each command. */
  public Tally withPadding(int bytes) {
    padding = bytes;
    return this;
  }

  /** Changes the state on this server alone. */
  public void err(long by) {
    sum += by;
  }

  public void holdRestoreUntil(Future<Void> released) {
    restoresAfter = released;
  }

  public long sum() {
    return sum;
  }

  /** Makes the machine respond to garbage commands without decoding them. */
  public void takeGarbage() {
    takesGarbage = true;
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    long number = takesGarbage ? 0 : codec.command(command);
    if (number == 666 && version < 3) {
      throw new IllegalStateException("a bug");
    }
    sum += number;
    return hidesSum ? Future.succeededFuture() : query(command).map(text -> text.appendString(" ".repeat(padding)));
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return Future.succeededFuture(Buffer.buffer(Long.toString(sum)));
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return query(Buffer.buffer()).map(state -> Optional.of(ChunkSource.of(state)));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    return restoresAfter.compose(released -> chunks.forEach(all::appendBuffer))
      .onSuccess(done -> sum = Long.parseLong(all.toString()));
  }

  @Override
  public int machineVersion() {
    return version;
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return namesCodec ? Optional.of(codec) : Optional.empty();
  }

  @Override
  public Future<OptionalLong> stateDigest() {
    return Future.succeededFuture(digests ? OptionalLong.of(sum) : OptionalLong.empty());
  }
}
