package io.rafty.vertx.log;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a log has promised, and what it may contain after a crash. The model knows nothing about files. */
final class LogModel {

  /** The contents of a log; the entries are those after the base. */
  record Image(HardState state, long base, long baseTerm, List<LogEntry> entries) {

    long last() {
      return base + entries.size();
    }

    LogEntry entry(long index) {
      return entries.get((int) (index - base - 1));
    }

    boolean holds(long index, long term) {
      return index > base && index <= last() && entry(index).term() == term;
    }

    private Image appended(HardState next, long first, List<LogEntry> more) {
      List<LogEntry> result = new ArrayList<>(entries.subList(0, (int) (first - base - 1)));
      result.addAll(more);
      return new Image(next, base, baseTerm, result);
    }

    private Image compacted(long index, long term) {
      if (index <= base) {
        return this;
      }
      List<LogEntry> kept = holds(index, term) ? entries.subList((int) (index - base), entries.size()) : List.of();
      return new Image(state, index, term, List.copyOf(kept));
    }

    private String text() {
      return entries.size() + " entries after " + base + " of term " + baseTerm + " and " + state;
    }
  }

  /** A possible state during a change, and the event to report if the log is found in it. */
  private record Step(String name, Image image) {
  }

  private Image durable = new Image(HardState.EMPTY, 0, 0, List.of());
  /** The changes requested since then: after a crash, the log is the durable image or one of these. */
  private final List<Step> outstanding = new ArrayList<>();

  Image durable() {
    return durable;
  }

  /** The contents of the log once all requested changes are done. */
  Image expected() {
    return outstanding.isEmpty() ? durable : outstanding.get(outstanding.size() - 1).image;
  }

  /** Notes a requested append, and returns the contents after it. */
  Image append(HardState next, List<LogEntry> entries) {
    Image before = expected();
    outstanding.add(new Step("append was lost", before.appended(next, before.last() + 1, List.of())));
    for (int i = 0; i <= entries.size() && !entries.isEmpty(); i++) {
      outstanding.add(new Step(i == 0 ? "only the cut was kept" : "append was kept",
        before.appended(next, entries.get(0).index(), entries.subList(0, i))));
    }
    return expected();
  }

  /** Notes a requested compaction, and returns the contents after it. */
  Image compact(String kind, long index, long term) {
    Image after = expected().compacted(index, term);
    // a copy, so that the identity of an image names one step
    outstanding.add(new Step(kind + " was kept", new Image(after.state, after.base, after.baseTerm, after.entries)));
    return expected();
  }

  /** The change that leads to this image has completed, so it is durable, and so are all changes before it. */
  @SuppressWarnings("ReferenceEquality") // a later step may have equal contents
  void acknowledge(Image image) {
    for (int i = 0; i < outstanding.size(); i++) {
      if (outstanding.get(i).image == image) {
        durable = image;
        outstanding.subList(0, i + 1).clear();
        return;
      }
    }
  }

  /** Checks the contents of a log that was just opened. Returns what has become of the outstanding changes. */
  Optional<String> recovered(RecoveredLog found, List<LogEntry> entries) {
    Image image = new Image(found.hardState(), found.baseIndex(), found.baseTerm(), entries);
    List<Step> steps = outstanding.stream().filter(step -> step.image.equals(image)).toList();
    if (steps.isEmpty() && !image.equals(durable)) {
      throw new AssertionError("found " + image.text() + ", but durable was " + durable.text() + ", outstanding "
        + outstanding.stream().map(step -> step.image.text()).toList());
    }
    checkSummary(found, image);
    Optional<String> event = outstanding.stream().findFirst()
      .map(first -> image.equals(durable) ? first.name.replace("kept", "lost") : steps.get(0).name);
    durable = image;
    outstanding.clear();
    return event;
  }

  private static void checkSummary(RecoveredLog found, Image image) {
    List<TermRun> runs = new ArrayList<>();
    for (LogEntry entry : image.entries) {
      if (runs.isEmpty() || runs.get(runs.size() - 1).term() != entry.term()) {
        runs.add(new TermRun(entry.index(), entry.term()));
      }
    }
    List<LogEntry> configurations = image.entries.stream().filter(entry -> entry.type() == EntryType.CONFIGURATION)
      .toList();
    // a log may report more than the last two configurations
    int reported = Math.min(configurations.size(), Math.max(2, found.configurations().size()));
    List<LogEntry> last = configurations.subList(configurations.size() - reported, configurations.size());
    if (found.lastIndex() != image.last() || !found.termRuns().equals(runs) || !found.configurations().equals(last)) {
      throw new AssertionError("wrong summary: " + found);
    }
  }
}
