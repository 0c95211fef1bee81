package io.rafty.vertx.transaction;

import io.rafty.vertx.CommandFailedException;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * The outcome of a handler.
 *
 * @param result  for the caller; empty if there is a refusal
 * @param refusal what the caller gets instead of a result
 * @param bug     what the handler has thrown, unless that was its own refusal
 */
@SuppressWarnings("ArrayRecordComponent") // it is never compared, and its writes are only copied into an entry
public record Evaluation(Buffer result, Optional<CommandFailedException> refusal, byte[] writes, Optional<Bug> bug) {

  /**
   * An exception of a handler.
   *
   * @param command the name of the command's class, and the key of its timer if it was scheduled
   */
  public record Bug(String command, Throwable cause) {
  }
}
