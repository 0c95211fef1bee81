package io.rafty.vertx.service;

import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.TransactionAdmission.Transaction;
import io.rafty.vertx.service.internal.json.UnreachedVersionException;
import io.rafty.vertx.service.internal.state.ChangedContent;
import io.rafty.vertx.service.internal.state.StateStore;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The test kit's checks that a backfill and the handlers agree on which entries are filled. Each check runs the
 * backfill's function in a transaction that is rolled back. A production server never runs them.
 */
final class BackfillChecks<S, E> {

  private final LeaderCommandExecutor<S, E> executor;
  private final StateStore store;
  private final ServiceMetadata metadata;
  private final StateMigrationRunner<S, E> migrations;

  BackfillChecks(LeaderCommandExecutor<S, E> executor, StateStore store, ServiceMetadata metadata,
                 StateMigrationRunner<S, E> migrations) {
    this.executor = executor;
    this.store = store;
    this.metadata = metadata;
    this.migrations = migrations;
  }

  /**
   * Runs the backfill's function again on the entries of the step that was just kept. Adds a warning to the outcome if
   * that second call changes anything.
   */
  CommandHandlerOutcome checkSecondCall(CommandHandlerOutcome outcome, String name, int version,
                                        Optional<BackgroundProgress.Migration> before) {
    return withWarnings(outcome,
      findChange(step -> migrations.repeat(store, version, before, metadata.positions().running(), step)).stream()
        .map(what -> name + " " + what + " when it visits an entry a second time. It also visits entries that commands"
          + " have filled: let its function return at once if the entry has the new value"));
  }

  /**
   * Adds a warning to the outcome of a command that was just kept, if the command has written an entry that a backfill
   * would still change.
   */
  CommandHandlerOutcome checkWrittenEntries(CommandHandlerOutcome outcome, String command,
                                            Map<Integer, Consumer<Step<E>>> visits) {
    return withWarnings(outcome, visits.entrySet().stream().flatMap(visit -> findChange(visit.getValue()).stream()
      .map(what -> "the handler of " + command + " has written an entry that the backfill to version " + visit.getKey()
        + " does not treat as filled: its function " + what + ". The backfill will not visit that entry, so let the"
        + " handler write the new value")));
  }

  private static CommandHandlerOutcome withWarnings(CommandHandlerOutcome outcome, Stream<String> mistakes) {
    return CommandHandlerOutcome.succeeded(outcome.result(), outcome.writes(), Stream.concat(
      outcome.warnings().stream(), mistakes.map(CommandHandlerOutcome.Warning::new)).toList());
  }

  /** Runs a handler, and rolls it back. Returns a description of its effect, or empty if it had no effect. */
  private Optional<String> findChange(Consumer<Step<E>> handler) {
    Transaction trial = executor.begin(null);
    ChangedContent written;
    try {
      executor.handle(trial, "the check of a backfill", Buffer::buffer, true, step -> {
        handler.accept(step);
        return true;
      });
      if (!trial.effects().stream().allMatch(ServiceMetadataChange.Cancel.class::isInstance)) {
        return Optional.of("emits an event or schedules a command");
      }
      // the decoded writes have the same form as the stored values with which they are compared
      byte[] writes = executor.encode(trial, List.of(), Integer.MAX_VALUE);
      if (store.mark() > trial.mark()) {
        store.beginDecoding(trial.mark());
        EncodedWrites.apply(writes, store, metadata);
      }
      written = ChangedContent.since(store, trial.mark());
    } catch (UnreachedVersionException undecided) {
      return Optional.empty();
    } catch (Throwable thrown) {
      return Optional.of("throws " + thrown.getClass().getName());
    } finally {
      executor.abort(trial);
    }
    return written.findDifference().map(field -> "changes " + field);
  }
}
