package io.rafty.vertx;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * A {@link StateMachine} in memory, with commands of type {@code C} and results of type {@code R}. It refuses bytes
 * that are not a command with a {@link CommandFailedException}. It takes no snapshots, so the log grows without limit
 * and there are no backups: for those, use {@code io.rafty.vertx.service.Service}.
 * @deprecated it takes no snapshots, so its log grows forever. Use {@code io.rafty.vertx.service.Service.create}, or
 *     implement {@link StateMachine} with {@link Codec}
 */
@Deprecated
public final class TypedStateMachine<C, R> implements StateMachine {

  private final Codec<C> commands;
  private final Codec<R> results;
  private final Function<C, R> apply;
  private final Optional<Function<C, R>> query;

  private TypedStateMachine(Codec<C> commands, Codec<R> results, Function<C, R> apply, Optional<Function<C, R>> query) {
    this.commands = Objects.requireNonNull(commands, "commands");
    this.results = Objects.requireNonNull(results, "results");
    this.apply = Objects.requireNonNull(apply, "apply");
    this.query = query;
  }

  /** Creates a state machine from a deterministic function, which is called on the node's context. */
  public static <C, R> TypedStateMachine<C, R> create(Codec<C> commands, Codec<R> results, Function<C, R> apply) {
    return new TypedStateMachine<>(commands, results, apply, Optional.empty());
  }

  /** The same, with a function that answers queries and changes nothing. */
  public static <C, R> TypedStateMachine<C, R> create(Codec<C> commands, Codec<R> results, Function<C, R> apply,
                                                      Function<C, R> query) {
    return new TypedStateMachine<>(commands, results, apply, Optional.of(query));
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return Future.succeededFuture(results.encode(apply.apply(commands.command(command))));
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return Optional.of(commands);
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    if (this.query.isEmpty()) {
      return Future.failedFuture(new UnsupportedOperationException("this state machine does not support queries: pass a"
        + " query function to TypedStateMachine.create"));
    }
    return Future.succeededFuture(results.encode(this.query.get().apply(commands.decode(query))));
  }
}
