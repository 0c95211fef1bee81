package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads and writes the log records in which leaders describe the failure of their state machine. A failed process
 * cannot apply more entries, and a restarted process has forgotten the failure. So a leader records the entries at
 * which it has failed, and the terms that it has led since its start. In those terms, it cannot have acknowledged these
 * entries or any later entries.
 */
final class StateMachineFailureRecords {

  /**
   * A recorded failure: the entries of the failed call, and the terms that the process has led besides the term of the
   * record.
   */
  record Failure(long first, long last, List<Long> terms) {

    boolean has(long index) {
      return index >= first && index <= last;
    }
  }

  private static final String FAILED = "failed";
  /**
   * How many entries at the end of the log are searched for records. Only entries without a command follow a record,
   * unless another leader has failed too, or has applied more entries.
   */
  private static final int TAIL_ENTRIES = 64;

  private final NodeContext context;

  StateMachineFailureRecords(NodeContext context) {
    this.context = context;
  }

  /** Adds a failure to the data of the entries with which a leader opens its terms. */
  static Buffer added(Buffer opening, Failure failure) {
    return (opening.length() == 0 ? new JsonObject() : opening.toJsonObject()).put(FAILED, new JsonObject()
      .put("first", failure.first()).put("last", failure.last()).put("terms", new JsonArray(failure.terms())))
      .toBuffer();
  }

  private static Optional<Failure> in(LogEntry entry) {
    try {
      return entry.type() == EntryType.NO_OP && entry.data().length() > 0
        && entry.data().toJsonValue() instanceof JsonObject json && json.getValue(FAILED) instanceof JsonObject failed
        && failed.getValue("first") instanceof Number first && failed.getValue("last") instanceof Number last
        && failed.getValue("terms") instanceof JsonArray terms
        ? Optional.of(new Failure(first.longValue(), last.longValue(), terms.stream().filter(Number.class::isInstance)
        .map(term -> ((Number) term).longValue()).toList())) : Optional.empty();
    } catch (DecodeException e) {
      return Optional.empty();
    }
  }

  /** Finds the failures that are recorded at the end of the log, after the entry {@code applied}. */
  void latest(long applied, long lastIndex, Consumer<List<Failure>> found) {
    within(Math.max(applied, lastIndex - TAIL_ENTRIES) + 1, lastIndex, found);
  }

  /** Finds the failures that these entries record. */
  void within(long from, long to, Consumer<List<Failure>> found) {
    List<Failure> failures = new ArrayList<>();
    read(from, to, entry -> in(entry).ifPresent(failures::add), () -> found.accept(failures));
  }

  /**
   * Finds the terms whose leader may have acknowledged an entry. A leader acknowledges a command only by applying an
   * entry of its own term. That is either the entry of the command, or a later entry that repeats the command.
   *
   * @param own the failure of this server, at that entry
   * @param lastIndex the last entry before the current term
   */
  void termsInDoubt(Failure own, long lastIndex, Consumer<NavigableSet<Long>> found) {
    NavigableSet<Long> withCommands = new TreeSet<>();
    List<Long> cleared = new ArrayList<>(own.terms());
    read(own.first(), lastIndex, entry -> {
      if (entry.type() == EntryType.COMMAND) {
        withCommands.add(entry.term());
      }
      in(entry).filter(failure -> failure.first() <= own.first()).ifPresent(failure -> {
        cleared.add(entry.term());
        cleared.addAll(failure.terms());
      });
    }, () -> {
      cleared.forEach(withCommands::remove);
      found.accept(withCommands);
    });
  }

  /**
   * Passes a range of entries to a callback. Ends early if a leader's entries or snapshot have replaced the log
   * meanwhile.
   */
  private void read(long from, long to, Consumer<LogEntry> each, Runnable then) {
    if (from > to) {
      then.run();
      return;
    }
    context.readLog(from, (int) Math.min(to - from + 1, context.options().getMaxEntriesPerAppend()), entries -> {
      entries.forEach(each);
      context.later(entries.isEmpty() ? then : () -> read(from + entries.size(), to, each, then));
    });
  }
}
