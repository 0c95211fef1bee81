package io.rafty.vertx.sim;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * A {@link Journal} with bugs: it fails at each poisonous command, until a version that rejects that command is
 * deployed.
 */
public final class Application {

  /** Padding that makes a command take up room in the log, but not in the state. */
  static final String PADDING = " ".repeat(100);

  private static final String POISON = "poison-";

  private int bugs;
  private int fixed;

  /** Returns a new command at which all versions deployed so far fail. */
  public String poison() {
    return POISON + ++bugs;
  }

  /** Deploys a fix: processes that start from now on reject all poisonous commands that were created so far. */
  public void fix() {
    fixed = bugs;
  }

  /** Returns the state machine for a process that starts now. */
  public StateMachine machine() {
    return new Version(new Journal(), fixed);
  }

  /** Wraps a machine so that each batch is one transaction. After a failure, no command of the batch has an outcome. */
  StateMachine inTransactions(StateMachine machine) {
    return new Transactions(machine, fixed);
  }

  private static boolean breaks(Buffer command, int fixed) {
    String text = command.toString();
    return text.startsWith(POISON) && Integer.parseInt(text.substring(POISON.length())) > fixed;
  }

  private interface Around extends StateMachine {

    StateMachine inner();

    @Override
    default Future<Buffer> query(Buffer query) {
      return inner().query(query);
    }

    @Override
    default Future<Optional<ChunkSource>> snapshot() {
      return inner().snapshot();
    }

    @Override
    default Future<Void> restore(long index, ChunkSource chunks) {
      return inner().restore(index, chunks);
    }
  }

  private record Version(StateMachine inner, int fixed) implements Around {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      if (breaks(command, fixed)) {
        throw new IllegalStateException("a bug");
      }
      return command.toString().startsWith(POISON) ? Future.failedFuture(new CommandFailedException("refused"))
        : inner.apply(index, Buffer.buffer(command.toString().strip()));
    }
  }

  private record Transactions(StateMachine inner, int fixed) implements Around, BatchStateMachine {

    @Override
    public Future<Void> apply(CommandBatch batch) {
      for (CommandBatch.Command command : batch) {
        if (breaks(command.bytes(), fixed)) {
          return Future.failedFuture(new IllegalStateException("a bug has rolled the transaction back"));
        }
      }
      for (CommandBatch.Command command : batch) {
        inner.apply(command.index(), command.bytes())
          .onComplete(command::succeed, refusal -> command.refuse((CommandFailedException) refusal));
      }
      return Future.succeededFuture();
    }
  }
}
