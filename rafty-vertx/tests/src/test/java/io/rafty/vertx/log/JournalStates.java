package io.rafty.vertx.log;

import io.rafty.vertx.Internals;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.log.LogWorkload.Operation;
import io.rafty.vertx.spi.Log;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The states in which a {@link Journal} and the {@link JournaledLog} of one of its groups behave differently. */
final class JournalStates {

  /**
   * One group at one moment.
   *
   * @param operations the operations that are in progress
   * @param isCrash    true if the process ends at this moment
   */
  record Moment(Journal journal, List<String> journalFiles, boolean hasJournalFailed, Log log,
                Set<Operation> operations, boolean isOpening, boolean isClosing, boolean hasGroupFailed,
                boolean isCrash) {
  }

  private static final String OPENING = "opening";
  private static final String TICKET = "ticket";
  private static final String BACKLOG = "entries only in the journal";
  private static final String SEVERAL_TICKETS = "several tickets";
  private static final String CHECKPOINT = "checkpoint requested";
  private static final String QUEUED_CHECKPOINTS = "most checkpoints at once";
  private static final String FULL = "journal full";
  private static final String FAILED = "journal failed";
  private static final String DAMAGED = "journal damaged";
  private static final int CHECKPOINTS_AT_ONCE = 4;

  private JournalStates() {
  }

  static StatePairs<Moment> create() {
    StatePairs<Moment> pairs = new StatePairs<>("journal");
    Stream.of(Operation.values()).forEach(each -> pairs.state(each.name(), now -> now.operations.contains(each)));
    return pairs.state(OPENING, Moment::isOpening)
      .state("closing", Moment::isClosing)
      .state("group failed", Moment::hasGroupFailed)
      .state("crash", Moment::isCrash)
      .state(TICKET, now -> Internals.isSet(now.log, "backlog"))
      .state(BACKLOG, now -> Internals.isSet(now.log, "backlog.records"))
      .state(SEVERAL_TICKETS, now -> ((Map<?, ?>) Internals.get(now.journal, "tickets")).size() > 1)
      .state(CHECKPOINT, now -> Internals.isSet(now.journal, "asked"))
      .state(QUEUED_CHECKPOINTS,
        now -> ((Collection<?>) Internals.get(now.journal, "asked")).size() == CHECKPOINTS_AT_ONCE)
      .state(FULL, now -> !now.journal.hasRoom())
      .state(FAILED, now -> now.hasJournalFailed && !now.journal.works() && !now.journal.damage().isComplete())
      .state(DAMAGED, now -> now.journal.damage().isComplete())
      .state("erasing", now -> Internals.isSet(now.journal, "erases"))
      .state("parked entries", now -> now.journalFiles.stream().anyMatch(name -> name.endsWith(".parked")))
      .impossible("a log gets no other call before it is open", List.of(OPENING),
        Stream.concat(Stream.of(Operation.values()).map(Operation::name), Stream.of("closing")).toList())
      .impossible("a log gets its ticket from an append", List.of(OPENING), List.of(TICKET, BACKLOG))
      .impossible("a damaged journal is never written", List.of(DAMAGED),
        List.of(TICKET, BACKLOG, SEVERAL_TICKETS, CHECKPOINT, QUEUED_CHECKPOINTS, FULL, FAILED));
  }
}
