package io.rafty.vertx.internal.node.checks;

import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.AppliedMark;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Wraps the log of an application, and stops the node if that log breaks its contract. It checks all entries at
 * startup, and the result of each read. Before a write counts as durable, it reads back the first command, each command
 * that reaches a new power of two in size, and each replaced tail. A failed read is not a violation: the node repairs
 * damage as it does in any log.
 */
public final class ContractCheckingLog implements Log, BuiltInMarker {

  private static final long ANY_SIZE = Integer.MAX_VALUE;

  private final NodeContext context;
  private final Log log;
  private final CustomStorageInvoker calls;
  private final ExpectedLogContents expected = new ExpectedLogContents();
  private long durableIndex;
  /**
   * These two fields count the writes that remove a tail. A read that overlaps such a write may return the old or the
   * new entries.
   */
  private long replacementsBegun;
  private long replacementsEnded;
  /** The size of the largest binary command that has been read back. */
  private int verifiedBytes;

  private ContractCheckingLog(NodeContext context, Log log) {
    this.context = context;
    this.log = log;
    this.calls = new CustomStorageInvoker(context);
  }

  /** Wraps an application's log. Returns a built-in log unchanged. */
  public static Log of(NodeContext context, Log log) {
    return log instanceof BuiltInMarker ? log : new ContractCheckingLog(context, log);
  }

  /** Fails if the log is wrapped, and its entries do not match the result of {@link #open()}. */
  public static Future<Void> verify(Log log, RecoveredLog recovered) {
    return log instanceof ContractCheckingLog checked ? Future.future(done -> {
      LogContract.checkRecovered(recovered);
      checked.scan(new StartupLogValidator(recovered), recovered.baseIndex() + 1, done);
    }) : Future.succeededFuture();
  }

  private void scan(StartupLogValidator scan, long fromIndex, Promise<Void> done) {
    if (fromIndex > expected.lastIndex()) {
      ExceptionSafeCalls.call(() -> {
        scan.finish();
        // a stale tail may follow the entry that open() has reported as the last
        return expected.lastIndex() == expected.baseIndex() ? Future.succeededFuture()
          : inspect(expected.lastIndex(), expected::check);
      }).onComplete(done);
      return;
    }
    readFromLog(fromIndex, context.options().getMaxEntriesPerAppend(), context.options().getMaxBytesPerAppend())
      .onComplete(found -> ExceptionSafeCalls.run(() -> {
        scan.add(checked(fromIndex, found, true));
        context.later(() -> scan(scan, fromIndex + found.size(), done));
      }).ifPresent(done::fail), unreadable -> done.complete());
  }

  @Override
  public Future<RecoveredLog> open() {
    return context.step(() -> calls.get(LogContract.OPEN, log::open)).map(recovered -> {
      expected.opened(recovered);
      durableIndex = recovered.lastIndex();
      return recovered;
    });
  }

  @Override
  public Future<Void> append(HardState hardState, List<LogEntry> entries) {
    if (entries.isEmpty()) {
      return calls.run(LogContract.APPEND, () -> log.append(hardState, entries));
    }
    boolean replaces = expected.append(entries);
    LogEntry last = entries.get(entries.size() - 1);
    return write(LogContract.APPEND, replaces, () -> log.append(hardState, entries)).compose(written -> {
      durableIndex = last.index();
      return replaces ? readBack(entries.get(0)).compose(first -> readBack(last)) : Future.succeededFuture();
    }).compose(replaced -> sample(entries).map(this::readBack).orElseGet(Future::succeededFuture));
  }

  /**
   * Returns the largest command, if its size reaches a power of two that was not verified yet. The limits of database
   * columns are just below such sizes.
   */
  private Optional<LogEntry> sample(List<LogEntry> entries) {
    return entries.stream().filter(entry -> entry.type() == EntryType.COMMAND)
      .max(Comparator.comparingInt(LogEntry::size))
      .filter(largest -> Integer.highestOneBit(largest.data().length()) > verifiedBytes);
  }

  @Override
  public Future<Void> compact(long index, long term) {
    boolean removesTail = expected.compact(index, term);
    durableIndex = Math.min(durableIndex, expected.lastIndex());
    return write(LogContract.COMPACT, removesTail, () -> log.compact(index, term)).compose(compacted ->
      !removesTail ? Future.succeededFuture() : inspect(index + 1, found -> {
        if (!found.isEmpty()) {
          throw LogContract.violation(LogContract.COMPACT, "it must remove all entries if the entry at its index has"
            + " another term", "the log still has " + LogContract.describe(found.get(0)));
        }
      }));
  }

  private Future<Void> write(String method, boolean removesTail, Supplier<Future<Void>> call) {
    int replacements = removesTail ? 1 : 0;
    replacementsBegun += replacements;
    return context.step(() -> calls.run(method, call)).andThen(ended -> replacementsEnded += replacements);
  }

  private Future<Void> readBack(LogEntry written) {
    return inspect(written.index(), found -> {
      if (found.isEmpty() || found.get(0).index() != written.index()) {
        throw LogContract.violation(LogContract.READ, "it must begin with the entry at fromIndex, once append() has"
          + " stored it", "a read from " + written.index() + " returns "
          + (found.isEmpty() ? "nothing" : LogContract.describe(found.get(0)) + " first"));
      }
      LogEntry stored = found.get(0);
      if (!stored.equals(written)) {
        throw LogContract.violation(LogContract.APPEND, stored.term() == written.term() ? LogContract.BYTES_RULE
          : LogContract.TAIL_RULE, LogContract.describe(written) + " is read back as a different "
          + LogContract.describe(stored));
      }
      if (found.size() > 1 && written.index() == expected.lastIndex()) {
        throw LogContract.violation(LogContract.APPEND, LogContract.TAIL_RULE, "after the new last entry, the log still"
          + " has " + LogContract.describe(found.get(1)));
      }
      // a command that is valid UTF-8 would also survive in a text column
      if (TextCorruptionDetector.isBinaryCommand(written)) {
        verifiedBytes = Math.max(verifiedBytes, written.data().length());
      }
    });
  }

  /** Reads the entry at an index and the entry after it, and passes them to a check. A failed read is ignored. */
  private Future<Void> inspect(long index, Consumer<List<LogEntry>> check) {
    return readOnce(index, 2, ANY_SIZE).transform(found -> {
      if (found.succeeded()) {
        check.accept(found.result());
      }
      return Future.succeededFuture();
    });
  }

  @Override
  public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
    if (fromIndex <= expected.baseIndex()) {
      return Future.succeededFuture(List.of());
    }
    long replacements = replacementsEnded;
    boolean durable = fromIndex <= durableIndex;
    return readFromLog(fromIndex, maxEntries, maxBytes).map(found -> {
      try {
        return checked(fromIndex, found, durable && replacements == replacementsBegun);
      } catch (RuntimeException violation) {
        // stop the node here, because not every caller stops it when a read fails
        context.later(() -> {
          throw new NodeFailedException(String.valueOf(violation.getMessage()), violation);
        });
        throw violation;
      }
    });
  }

  /**
   * Reads from the log. It tolerates a log that returns too many entries, or that returns nothing when the first entry
   * exceeds {@code maxBytes}.
   */
  private Future<List<LogEntry>> readFromLog(long fromIndex, int maxEntries, long maxBytes) {
    return readOnce(fromIndex, maxEntries, maxBytes)
      .compose(found -> found.isEmpty() && expected.termAt(fromIndex) > 0 && fromIndex > expected.baseIndex()
        ? readOnce(fromIndex, 1, ANY_SIZE) : Future.succeededFuture(found))
      .map(found -> found.subList(0, Math.min(found.size(), maxEntries)));
  }

  private Future<List<LogEntry>> readOnce(long fromIndex, int maxEntries, long maxBytes) {
    return context.step(() -> calls.get(LogContract.READ, () ->
      ExceptionSafeCalls.callForResult(LogContract.READ, () -> log.read(fromIndex, maxEntries, maxBytes))
        .map(List::copyOf)));
  }

  /** Checks the result of a read. If {@code stable}, the entry was durable, and no tail was replaced meanwhile. */
  private List<LogEntry> checked(long fromIndex, List<LogEntry> found, boolean stable) {
    boolean mustExist = stable && fromIndex > expected.baseIndex();
    if (!mustExist && (found.isEmpty() || found.get(0).index() != fromIndex)) {
      return List.of();
    }
    if (found.isEmpty()) {
      throw LogContract.violation(LogContract.READ, "it must return every entry up to the last index",
        "entry " + fromIndex + " is missing in a log that ends with entry " + expected.lastIndex());
    }
    LogContract.checkEntries(fromIndex, found);
    if (stable) {
      expected.check(found);
    }
    return found;
  }

  @Override
  public Future<Long> check(long fromIndex, long maxBytes) {
    return calls.get("Log.check()", () -> log.check(fromIndex, maxBytes));
  }

  @Override
  public Future<Void> eraseOnCompaction() {
    return calls.run("Log.eraseOnCompaction()", log::eraseOnCompaction);
  }

  @Override
  public Future<Void> close() {
    return calls.run("Log.close()", log::close);
  }

  @Override
  public boolean inMemory() {
    return calls.flag("Log.inMemory()", log::inMemory);
  }

  @Override
  public Future<Void> writeAppliedMark(AppliedMark mark) {
    return calls.run("Log.writeAppliedMark()", () -> log.writeAppliedMark(mark));
  }

  @Override
  public Future<Optional<AppliedMark>> readAppliedMark() {
    return calls.get("Log.readAppliedMark()", log::readAppliedMark);
  }

  @Override
  public Future<Optional<DiskUsage>> usage() {
    return calls.get("Log.usage()", log::usage);
  }
}
