package io.rafty.vertx.internal.spi;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * The outcome of running a command handler.
 *
 * @param result the result for the caller; empty if there is a refusal
 * @param refusal the failure that the caller gets instead of a result, which is logged like a result
 * @param bug the unexpected exception that the handler threw, if any
 * @param rejection why the command must not enter the log now. A scheduled command is postponed
 * @param warnings what the test kit's checks of backfills have found
 */
@SuppressWarnings("ArrayRecordComponent") // the record is never compared, and its writes are only copied into an entry
public record CommandHandlerOutcome(Buffer result, Optional<CommandFailedException> refusal, byte[] writes,
                                    Optional<Bug> bug, Optional<RejectedException> rejection, List<Warning> warnings) {

  /**
   * Nothing is logged or rejected. The node must evaluate the same work again once all earlier entries are applied.
   */
  public static final CommandHandlerOutcome AFTER_COMMIT = rejected(RejectedException.overloaded(
    OverloadCause.OTHER_SERVICE, "the handler reads another service, which has uncommitted transactions"));

  /** Creates an outcome that will be logged. */
  public CommandHandlerOutcome(Buffer result, Optional<CommandFailedException> refusal, byte[] writes,
                               Optional<Bug> bug) {
    this(result, refusal, writes, bug, Optional.empty(), List.of());
  }

  /** Creates a rejection. Nothing is logged, so a retry with the same idempotency key runs the handler again. */
  public static CommandHandlerOutcome rejected(RejectedException why) {
    return new CommandHandlerOutcome(Buffer.buffer(), Optional.empty(), new byte[0], Optional.empty(),
      Optional.of(why), List.of());
  }

  /**
   * Creates a refusal that only means "not yet". It must stay out of the log, where it would become the permanent
   * result for its idempotency key, so it is the cause of a rejection. The node unwraps it for the caller.
   */
  public static CommandHandlerOutcome refusedEarly(CommandFailedException refusal) {
    RejectedException rejection = RejectedException.overloaded(OverloadCause.UPGRADE,
      String.valueOf(refusal.getMessage()));
    rejection.initCause(refusal);
    return rejected(rejection);
  }

  /** The refusal that a rejection of {@link #refusedEarly} carries; empty for an ordinary rejection. */
  public static Optional<CommandFailedException> earlyRefusal(RejectedException rejection) {
    return rejection.getCause() instanceof CommandFailedException refusal ? Optional.of(refusal) : Optional.empty();
  }

  /** Creates the outcome of a timer whose handler has failed. Nothing is logged, and the timer is kept. */
  public static CommandHandlerOutcome failedTimer(Bug bug) {
    return new CommandHandlerOutcome(Buffer.buffer(), Optional.empty(), new byte[0], Optional.of(bug),
      Optional.of(RejectedException.overloaded(OverloadCause.TIMERS, "the handler has failed")), List.of());
  }

  /** Creates the outcome of a handler that has returned. */
  public static CommandHandlerOutcome succeeded(Buffer result, byte[] writes, List<Warning> warnings) {
    return new CommandHandlerOutcome(result, Optional.empty(), writes, Optional.empty(), Optional.empty(), warnings);
  }

  /** A message for the developer about a likely mistake, which names the handler and a field, but no values. */
  public record Warning(String message) {
  }

  /**
   * An unexpected exception from a handler.
   *
   * @param command the name of the command's class, and the key of its timer if it was scheduled
   */
  public record Bug(String command, Throwable cause) {
  }
}
