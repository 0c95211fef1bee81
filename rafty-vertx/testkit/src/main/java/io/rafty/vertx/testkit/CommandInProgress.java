package io.rafty.vertx.testkit;

import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.CommandFailedException;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A command while one state machine applies it, and the outcome that it is given. */
final class CommandInProgress implements CommandBatch.Command {

  /** The moments within a batch at which the state machine calls the kit, and so stands still. */
  enum Call { INDEX, OUTCOME }

  private final Command command;
  private final Buffer bytes;
  private final Consumer<Call> watcher;
  private Optional<MachineResponse> answer = Optional.empty();
  private Optional<CommandFailedException> refusal = Optional.empty();

  CommandInProgress(Command command, Consumer<Call> watcher) {
    this.watcher = watcher;
    this.command = command;
    this.bytes = command.input().bytes().copy();
  }

  Command command() {
    return command;
  }

  boolean hasOutcome() {
    return answer.isPresent();
  }

  MachineResponse response() {
    return answer.orElseThrow();
  }

  /** The state machine's own exception, which tells the node whether the command was unreadable. */
  Optional<CommandFailedException> refusal() {
    return refusal;
  }

  @Override
  public long index() {
    watcher.accept(Call.INDEX);
    return command.index();
  }

  @Override
  public long clusterMillis() {
    return command.clusterMillis();
  }

  @Override
  public Buffer bytes() {
    return bytes;
  }

  @Override
  public void succeed(@Nullable Buffer result) {
    watcher.accept(Call.OUTCOME);
    answer = Optional.of(MachineResponse.of(result));
    refusal = Optional.empty();
  }

  @Override
  public void refuse(CommandFailedException why) {
    answer =
      Optional.of(MachineResponse.refusal(why.getMessage() + (why.code().isEmpty() ? "" : " (" + why.code() + ")")));
    refusal = Optional.of(why);
  }
}
