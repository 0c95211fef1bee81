package io.rafty.vertx.internal.health.conditions;

import io.rafty.vertx.internal.util.Failures;
import java.util.stream.Stream;

/** Why a member has sent no report. Attached as the cause of the rejection, whose message is not meant for programs. */
public final class MissingReportCause extends RuntimeException {

  /** What is known about the member. */
  public enum Cause {
    /** The member may be dead, frozen or cut off. */
    UNKNOWN,
    /** The member's port refuses connections, or its node is not running. */
    DOWN,
    /** A server without data responds at the member's address. */
    EMPTY,
    /** A server of another cluster responds at the member's address. */
    FOREIGN
  }

  private final Cause known;

  public MissingReportCause(Cause known) {
    super(known.name(), null, false, false);
    this.known = known;
  }

  /** Returns what a failed request for a report proves about the member. */
  public static Cause causeOf(Throwable failure) {
    return Failures.causes(failure)
      .flatMap(each -> each instanceof MissingReportCause missing ? Stream.of(missing.known) : Stream.empty())
      .findFirst().orElse(Cause.UNKNOWN);
  }
}
