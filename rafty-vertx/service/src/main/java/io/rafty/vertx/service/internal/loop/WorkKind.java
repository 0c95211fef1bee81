package io.rafty.vertx.service.internal.loop;

/**
 * The kinds of work that a service runs, and how far each may exceed the limits for memory. Work that eventually frees
 * memory must be able to pass a limit at which ordinary commands stop, or a full cluster would stay full. Each kind
 * therefore names the deadlock that its allowance prevents.
 *
 * <p>{@code TransactionAdmission} applies this table. It also has the rules that fit no table.
 *
 * <p>To add a kind, choose its rule in {@code TransactionAdmission.checkBacklog}, and add a row to {@code
 * AllowancesTest} and a deadlock to {@code ProgressAtLimitsTest}. For a command or timer, {@code
 * TransactionAdmission.kindOf} chooses the constant. Work without a caller also needs {@link BackgroundWorkDriver} to
 * start it.
 */
public enum WorkKind {

  /** A command that nothing waits for. It stops at each limit, and its caller can retry. */
  COMMAND(0, 0, false),
  /** Timers delete expired data, and commands that use the same collections must wait for them. */
  TIMER(1, 1, true),
  /** A command without which a consumer cannot finish its event, so the backlog could never shrink. */
  CONSUMER_COMMAND(1, 2, true),
  /** The same while timers wait for that consumer. They may have used up the first step beyond the backlog's limit. */
  CONSUMER_COMMAND_BEHIND_TIMERS(2, 2, true),
  /** The consumers and commands that could free memory may be waiting for the collections that a migration locks. */
  MIGRATION(1, 2, true),
  /** Nothing waits for a backfill, so it gets no allowance, and leaves most of the backlog to commands. */
  BACKFILL(0, 0, false),
  /** A later migration already holds its locks, but cannot run and release them until this backfill has ended. */
  BACKFILL_BEFORE_LOCKS(1, 2, true);

  private final int backlogSteps;
  private final int shareSteps;
  private final boolean usesQuotaReserve;

  WorkKind(int backlogSteps, int shareSteps, boolean usesQuotaReserve) {
    this.backlogSteps = backlogSteps;
    this.shareSteps = shareSteps;
    this.usesQuotaReserve = usesQuotaReserve;
  }

  /**
   * By how many steps the work may exceed the limit of its service's backlog. A step is as large as that limit, but at
   * most {@link HandlerLimits#maxBacklogStepBytes}.
   */
  public int backlogSteps() {
    return backlogSteps;
  }

  /** By how many steps the work may exceed the heap share of all backlogs. A step is half of that share. */
  public int shareSteps() {
    return shareSteps;
  }

  /** True if the work may make the state grow into the reserve beyond the quota. */
  public boolean usesQuotaReserve() {
    return usesQuotaReserve;
  }
}
