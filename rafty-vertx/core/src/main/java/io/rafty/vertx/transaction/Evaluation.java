package io.rafty.vertx.transaction;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * The outcome of a handler.
 *
 * @param result    for the caller; empty if there is a refusal
 * @param refusal   what the caller gets instead of a result
 * @param bug       what the handler has thrown, unless that was its own refusal
 * @param rejection why the command must not enter the log now. If it was scheduled, its timer waits
 */
@SuppressWarnings("ArrayRecordComponent") // it is never compared, and its writes are only copied into an entry
public record Evaluation(Buffer result, Optional<CommandFailedException> refusal, byte[] writes, Optional<Bug> bug,
                         Optional<RejectedException> rejection) {

  /** An outcome for the log. */
  public Evaluation(Buffer result, Optional<CommandFailedException> refusal, byte[] writes, Optional<Bug> bug) {
    this(result, refusal, writes, bug, Optional.empty());
  }

  /** No outcome, so a retry with the same idempotency key runs the handler again. */
  public static Evaluation rejected(RejectedException why) {
    return new Evaluation(Buffer.buffer(), Optional.empty(), new byte[0], Optional.empty(), Optional.of(why));
  }

  /**
   * An exception of a handler.
   *
   * @param command the name of the command's class, and the key of its timer if it was scheduled
   * @param ofTimer true if a timer is gone with it
   */
  public record Bug(String command, Throwable cause, boolean ofTimer) {
  }
}
