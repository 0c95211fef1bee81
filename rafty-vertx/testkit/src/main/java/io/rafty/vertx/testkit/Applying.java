package io.rafty.vertx.testkit;

import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.CommandFailedException;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A command while one state machine applies it, and the outcome that it is given. */
final class Applying implements CommandBatch.Command {

  private final Command command;
  private final Buffer bytes;
  private Optional<Answer> answer = Optional.empty();
  private Optional<CommandFailedException> refusal = Optional.empty();

  Applying(Command command) {
    this.command = command;
    this.bytes = command.input().bytes().copy();
  }

  Command command() {
    return command;
  }

  boolean hasOutcome() {
    return answer.isPresent();
  }

  Answer answer() {
    return answer.orElseThrow();
  }

  /** The state machine's own exception, which tells the node whether the command was unreadable. */
  Optional<CommandFailedException> refusal() {
    return refusal;
  }

  @Override
  public long index() {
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
    answer = Optional.of(Answer.of(result));
    refusal = Optional.empty();
  }

  @Override
  public void refuse(CommandFailedException why) {
    answer = Optional.of(Answer.refusal(why.getMessage()));
    refusal = Optional.of(why);
  }
}
