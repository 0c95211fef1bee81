package io.rafty.vertx;

import io.vertx.core.buffer.Buffer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Committed commands that a {@link BatchStateMachine} applies together, in log order. Each command needs an outcome: a
 * result or a rejection. Callers receive the outcome only after the Future of the whole batch has succeeded. A batch
 * may be used on any thread, but not concurrently.
 */
public final class CommandBatch implements Iterable<CommandBatch.Command> {

  /** A command in a batch. */
  public interface Command {

    /** The log index of the command. Indexes increase, but may have gaps. */
    long index();

    /** The cluster time: see {@link StateMachine#apply(long, long, Buffer)}. */
    long clusterMillis();

    /** The bytes that were passed to {@link RaftNode#request}. */
    Buffer bytes();

    /** Sets the result for the caller. Null means an empty result. */
    void succeed(@Nullable Buffer result);

    /**
     * Rejects the command. A rejected command must not have changed the state.
     *
     * @throws IllegalStateException if this server needs a newer version to decode the command. The batch must fail
     *     with this exception, and store nothing
     */
    void refuse(CommandFailedException why);
  }

  /** Applies one command of a batch. */
  @FunctionalInterface
  public interface Step {

    /**
     * Applies the command, and returns its result.
     *
     * @throws CommandFailedException to reject the command, which must not have changed the state
     */
    @Nullable Buffer apply(Command command) throws Exception;
  }

  private final List<Command> commands;

  private CommandBatch(List<Command> commands) {
    this.commands = commands;
  }

  /**
   * Creates a batch, for a state machine that wraps another state machine.
   *
   * @throws IllegalArgumentException if there is no command
   */
  public static CommandBatch of(List<? extends Command> commands) {
    if (commands.isEmpty()) {
      throw new IllegalArgumentException("a batch needs at least one command");
    }
    return new CommandBatch(List.copyOf(commands));
  }

  /**
   * Runs {@code step} for each command, and records the outcome. A {@link CommandFailedException} rejects only that
   * command. Any other exception aborts the batch, and is rethrown.
   */
  public void applyEach(Step step) throws Exception {
    for (Command command : commands) {
      try {
        command.succeed(step.apply(command));
      } catch (CommandFailedException refusal) {
        command.refuse(refusal);
      }
    }
  }

  /** The index of the last command. A {@link DiskStateMachine} stores it together with the changes. */
  public long lastIndex() {
    return commands.get(commands.size() - 1).index();
  }

  /** The number of commands: 1 to 1,024. */
  public int size() {
    return commands.size();
  }

  @Override
  public Iterator<Command> iterator() {
    return commands.iterator();
  }
}
