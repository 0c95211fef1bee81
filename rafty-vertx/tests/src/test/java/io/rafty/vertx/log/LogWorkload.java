package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.log.LogModel.Image;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Random operations on one {@link Log}, which overlap as far as its contract allows. A wrong result fails the Future of
 * its operation with an {@link AssertionError}.
 */
final class LogWorkload {

  enum Operation {
    TRUNCATION, NEW_TERM, LARGE_ENTRY, COMPACTION, RESET, ERASURE
  }

  /**
   * The shape of a workload.
   *
   * @param rarity     each kind of operation, except for plain appends, is part of about one round in this many
   * @param largeBytes the least size of a large entry
   */
  record Shape(int rarity, int mostEntries, int mostBytes, int largeBytes, int roundsPerLargeEntry) {
  }

  final LogModel model = new LogModel();
  /** The operations of the last round. */
  final Set<Operation> operations = EnumSet.noneOf(Operation.class);
  private final String name;
  private final SplittableRandom random;
  private final Shape shape;
  private final Consumer<String> story;
  /** The first bytes of the random data of each entry that was ever appended. */
  private final Set<Long> appended = new HashSet<>();
  private Optional<Erasure> erasure = Optional.empty();
  private Optional<LogEntry> damaged = Optional.empty();
  private long term = 1;

  /** These entries must be in no file once the log is compacted up to {@code last}. */
  private record Erasure(long last, Set<Long> entries) {
  }

  LogWorkload(String name, SplittableRandom random, Shape shape, Consumer<String> story) {
    this.name = name;
    this.random = random;
    this.shape = shape;
    this.story = event -> story.accept(name + ": " + event);
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  /** Opens a log, and compares all of it with the model. */
  Future<?> open(Log log) {
    operations.clear();
    erasure = Optional.empty();
    return log.open().compose(found -> log.read(found.baseIndex() + 1, Integer.MAX_VALUE, Long.MAX_VALUE)
      .map(entries -> {
        story.accept("opened with entries after " + found.baseIndex() + " up to " + found.lastIndex());
        return model.recovered(found, entries);
      }));
  }

  /** Begins a few operations at once, of which at most one is an append. The result completes after all of them. */
  Future<?> beginRound(Log log) {
    operations.clear();
    List<Future<?>> begun = new ArrayList<>();
    beginOthers(log, begun);
    if (!oneIn(shape.rarity)) {
      begun.add(append(log, false));
    }
    beginOthers(log, begun);
    return Future.join(begun).transform(ended -> begun.stream().filter(Future::failed).map(Future::cause)
      .min((one, other) -> Boolean.compare(CountdownDisk.isInjected(one), CountdownDisk.isInjected(other)))
      .map(Future::failedFuture).orElseGet(Future::succeededFuture));
  }

  private void beginOthers(Log log, List<Future<?>> begun) {
    if (oneIn(8 * shape.rarity)) {
      begun.add(erase(log));
    }
    if (oneIn(2 * shape.rarity)) {
      Image now = model.expected();
      long index = erasure.filter(due -> oneIn(2)).map(Erasure::last)
        .orElse(now.base() + random.nextInt(-1, now.entries().size() + 3));
      begun.add(compact(log, Math.max(1, index), oneIn(5)));
    }
    if (oneIn(3)) {
      begun.add(read(log));
    }
  }

  Future<?> erase(Log log) {
    operations.add(Operation.ERASURE);
    story.accept("erasure");
    erasure = Optional.of(new Erasure(model.expected().last(), Set.copyOf(appended)));
    return log.eraseOnCompaction();
  }

  Future<?> compact(Log log, long index, boolean ofOtherTerm) {
    Image before = model.expected();
    boolean isOwn = !ofOtherTerm && index > before.base() && index <= before.last();
    long at = isOwn ? before.entry(index).term() : ++term;
    if (index > before.base()) {
      operations.add(isOwn ? Operation.COMPACTION : Operation.RESET);
    }
    story.accept((isOwn ? "compaction" : "reset") + " at " + index);
    Image after = model.compact("compaction", index, at);
    return log.compact(index, at).onSuccess(done -> model.acknowledge(after));
  }

  /** Begins a round that only extends the log. */
  Future<?> beginPlainAppend(Log log) {
    operations.clear();
    return append(log, true);
  }

  private Future<?> append(Log log, boolean isPlain) {
    Image before = model.expected();
    long first = before.last() + 1;
    if (!isPlain && !before.entries().isEmpty() && oneIn(shape.rarity)) {
      first -= 1 + random.nextInt(oneIn(2) ? before.entries().size() : Math.min(5, before.entries().size()));
      // the log cannot find the place of a damaged entry
      first += damaged.map(LogEntry::index).equals(Optional.of(first)) ? 1 : 0;
    }
    if (first <= before.last()) {
      operations.add(Operation.TRUNCATION);
      term++;
    }
    HardState next = before.state();
    if (next.fresh() || !isPlain && oneIn(shape.rarity)) {
      operations.add(Operation.NEW_TERM);
      next = new HardState(new ServerId(name, 1), "cluster", ++term, new ServerId("v" + term, 1));
    }
    int count = random.nextInt(first <= before.last() ? 1 : 0, 1 + (oneIn(4) ? shape.mostEntries : 4));
    int large = !isPlain && count > 0 && oneIn(shape.roundsPerLargeEntry) ? random.nextInt(count) : -1;
    List<LogEntry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      term += oneIn(30) ? 1 : 0;
      entries.add(entry(first + i, random.nextInt(shape.mostBytes) + (i == large ? shape.largeBytes : 0)));
    }
    if (large >= 0) {
      operations.add(Operation.LARGE_ENTRY);
    }
    story.accept("append of " + count + " at " + first + " in a round with " + operations);
    Image after = model.append(next, entries);
    return log.append(next, entries).onSuccess(done -> model.acknowledge(after));
  }

  private LogEntry entry(long index, int bytes) {
    byte[] data = new byte[bytes];
    random.nextBytes(data);
    if (bytes >= Long.BYTES) {
      appended.add(ByteBuffer.wrap(data).getLong());
    }
    return new LogEntry(index, term, oneIn(12) ? EntryType.CONFIGURATION : EntryType.COMMAND, Buffer.buffer(data));
  }

  private Future<?> read(Log log) {
    Image now = model.expected();
    long from = Math.max(1, oneIn(2) ? now.last() + 1 - random.nextInt(12)
      : now.base() + random.nextInt(now.entries().size() + 2));
    return read(log, from, 1 + random.nextInt(oneIn(2) ? 3 : 200), oneIn(2) ? Long.MAX_VALUE : random.nextInt(1000));
  }

  /** The built-in logs run a read after the operations that were requested before it. */
  Future<?> read(Log log, long from, int maxEntries, long maxBytes) {
    Image now = model.expected();
    List<LogEntry> expected = new ArrayList<>();
    long bytes = 0;
    for (long index = from; index > now.base() && index <= now.last() && expected.size() < maxEntries; index++) {
      bytes += now.entry(index).size();
      if (bytes > maxBytes && !expected.isEmpty()) {
        break;
      }
      expected.add(now.entry(index));
    }
    // a read also looks at the entry after its last one
    boolean meetsDamage = damageIn(now).filter(index -> index >= from && index <= from + expected.size()).isPresent();
    return log.read(from, maxEntries, maxBytes).map(found -> {
      assertTrue(expected.equals(found), () -> name + ": a read from entry " + from + " has returned " + found.size()
        + " entries that differ from the " + expected.size() + " expected ones");
      return true;
    }).recover(cause -> meetsDamage && cause instanceof CorruptLogException ? Future.succeededFuture()
      : Future.failedFuture(cause));
  }

  /** Tells that a durable entry is damaged from now on, or with empty, that it is intact again. */
  void damaged(Optional<LogEntry> entry) {
    damaged = entry;
  }

  /** The index of the damaged entry, unless the log no longer needs it. */
  Optional<Long> damageIn(Image image) {
    return damaged.filter(entry -> image.holds(entry.index(), entry.term())).map(LogEntry::index);
  }

  /**
   * Checks the last erasure. Once a compaction has covered it, no file has an entry from before it. Until then, no such
   * file may get later entries, which would keep it.
   */
  void checkErasure(List<SimDisk> disks) {
    boolean isCovered = erasure.filter(due -> due.last <= model.durable().base()).isPresent();
    if (isCovered || erasure.isPresent() && operations.contains(Operation.TRUNCATION)) {
      Set<Long> erased = erasure.get().entries;
      for (SimDisk disk : disks) {
        for (String file : disk.list().stream().filter(each -> disk.durableLength(each) > 0).toList()) {
          Set<Long> found = entriesIn(ByteBuffer.wrap(disk.durable(file)));
          assertTrue(Collections.disjoint(erased, found) || !isCovered && erased.containsAll(found),
            () -> name + ": the file " + file + " keeps entries from before the erasure");
        }
      }
      erasure = erasure.filter(due -> !isCovered);
    }
  }

  private Set<Long> entriesIn(ByteBuffer file) {
    return IntStream.rangeClosed(0, file.limit() - Long.BYTES).mapToLong(file::getLong)
      .filter(bytes -> bytes != 0 && appended.contains(bytes)).boxed().collect(Collectors.toSet());
  }
}
