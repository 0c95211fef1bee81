package io.rafty.vertx.tool.internal.folder;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.internal.storage.journal.OfflineLogReader;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty log}. */
@Command(name = "log", description = {"Prints entries of the log in a data folder, by default the last 50.",
  "It changes nothing. The last entries may not be committed, and commands may contain personal data.",
  "A command appears as command if it is JSON, as commandText if it is other text, and otherwise as commandBase64. For"
    + " Service.create, the log has the command's writes and its result or refusal. While the server runs, the newest"
    + " entries of a group may be missing. If the log is damaged, the entries before the damage are printed."})
public final class LogCommand implements Callable<Integer> {

  private static final long DEFAULT_ENTRIES = 50;

  private final ToolContext context;

  @Parameters(paramLabel = "FOLDER", description = "the data folder of a server or a group")
  private Path place = Path.of("");

  @Option(names = "--from", paramLabel = "INDEX", description = "the first entry")
  private Optional<Long> from = Optional.empty();

  @Option(names = "--to", paramLabel = "INDEX", description = "the last entry")
  private Optional<Long> to = Optional.empty();

  @Mixin
  private Format format = new Format();

  public LogCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    if (from.orElse(1L) < 1 || to.orElse(Long.MAX_VALUE) < from.orElse(1L)) {
      throw new ToolException(ExitCode.USAGE, "the range is empty: --from must be 1 or more, and at most --to");
    }
    DataFolder folder = DataFolder.of(place, Optional.empty());
    folder.requireOneLog();
    boolean running = folder.inUse();
    Disk disk = FolderDisk.readOnly(place, bytes -> { });
    // skip the journal of a running server, because it changes too fast to be read
    Optional<Disk> journal = running ? Optional.empty() : folder.journal();
    try {
      if (disk.list().stream().noneMatch(name -> name.startsWith("hard-state"))) {
        throw new ToolException(ExitCode.NO_INPUT, place + " is not a data folder: it has no hard state");
      }
      return print(new OfflineLogReader(disk, journal), running ? Optional.of(disk) : Optional.empty()).number();
    } finally {
      disk.close();
      journal.ifPresent(Disk::close);
    }
  }

  /**
   * Throws if the log is damaged. A write in progress may look like damage, so if the disk is in use, a second scan
   * must find the damage at the same place.
   */
  private static void requireIntact(OfflineLogReader log, Optional<Disk> inUse) throws IOException {
    try {
      log.requireIntact();
    } catch (CorruptLogException first) {
      try {
        (inUse.isPresent() ? new OfflineLogReader(inUse.get(), Optional.empty()) : log).requireIntact();
      } catch (CorruptLogException second) {
        if (second.file().equals(first.file()) && second.offset() == first.offset()) {
          throw second;
        }
      }
    }
  }

  private ExitCode print(OfflineLogReader log, Optional<Disk> inUse) throws IOException {
    long last = Math.min(to.orElse(Long.MAX_VALUE), log.lastIndex());
    long first = Math.max(from.orElse(last - DEFAULT_ENTRIES + 1), log.firstIndex());
    if (log.needsJournal()) {
      context.err().println("rafty: warning: entries after " + log.lastIndex() + " may be in the server's journal");
    }
    PrintWriter out = context.out();
    out.println(format.json() ? "{\"firstIndex\":" + log.firstIndex() + ",\"lastIndex\":" + log.lastIndex()
      + ",\"entries\":[" : log.lastIndex() < log.firstIndex() ? "The log has no entries."
      : "The log has the entries " + log.firstIndex() + " to " + log.lastIndex() + ".");
    Optional<String> damage = Optional.empty();
    try {
      log.forEach(first, last, entry -> {
        String separator = entry.index() == first ? "" : ",";
        out.println(format.json() ? separator + LogEntryFormatter.json(entry) : LogEntryFormatter.line(entry));
        return !out.checkError();
      });
      requireIntact(log, inUse);
    } catch (CorruptLogException e) {
      damage = Optional.of("file " + e.file() + ", offset " + e.offset() + ": " + e.what());
      context.err().println("rafty: the log is damaged (" + damage.get() + "): run rafty verify "
        + ShellWord.operand(place));
    }
    if (format.json()) {
      out.println("]" + damage.map(what -> ",\"damage\":" + Json.encode(what)).orElse("") + "}");
    }
    return damage.isPresent() ? ExitCode.DAMAGED : ExitCode.OK;
  }
}
