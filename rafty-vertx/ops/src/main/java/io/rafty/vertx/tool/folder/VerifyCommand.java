package io.rafty.vertx.tool.folder;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.log.Finding;
import io.rafty.vertx.log.Finding.Severity;
import io.rafty.vertx.log.FolderReport;
import io.rafty.vertx.log.SnapshotScan;
import io.rafty.vertx.tool.terminal.ExitCode;
import io.rafty.vertx.tool.terminal.Format;
import io.rafty.vertx.tool.terminal.Reports;
import io.rafty.vertx.tool.terminal.Spool;
import io.rafty.vertx.tool.terminal.ToolContext;
import io.rafty.vertx.tool.terminal.ToolException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty verify}. */
@Command(name = "verify",
  description = {"Checks a data folder or backup, and reports its contents and any damage.",
    "It changes nothing, and needs little memory."})
public final class VerifyCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(paramLabel = "PLACE", description = "a data folder, a backup or snapshot file, or - for standard input")
  private Path place = Path.of("");

  @Option(names = "--snapshots", paramLabel = "FOLDER",
    description = "where the snapshots are, if not in the data folder")
  private Optional<Path> snapshots = Optional.empty();

  @Mixin
  private Format format = new Format();

  @Option(names = "--no-progress", description = "show no progress bar")
  private boolean noProgress;

  public VerifyCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    return (place.equals(Spool.PIPE) || (Files.exists(place) && !Files.isDirectory(place)) ? file() : folder())
      .number();
  }

  private ExitCode folder() throws IOException {
    DataFolder folder = DataFolder.of(place, snapshots);
    boolean inUse = Files.isDirectory(place) && folder.inUse();
    if (inUse) {
      context.err().println("rafty: warning: a running server uses " + place
        + ": a write in progress may look like a torn tail");
    }
    FolderReport report = folder.verify(context, !noProgress);
    if (report.files().isEmpty()) {
      throw new ToolException(ExitCode.NO_INPUT, place + " is not a data folder: it has no log and no hard state");
    }
    if (format.json()) {
      Reports.print(context.out(), Reports.json(place.toString(), inUse, report));
    } else {
      Reports.print(context.out(), place.toString(), report);
    }
    return Reports.exitCode(report.worst());
  }

  private ExitCode file() throws IOException {
    try (Spool spool = Spool.of(place)) {
      SnapshotScan found = BackupFile.read(context, spool.filled(context.in()), !noProgress, "Reading", block -> { });
      if (format.json()) {
        Reports.print(context.out(), BackupFile.json(place, found));
      } else {
        BackupFile.print(context.out(), place, found);
        context.out().println("No damage found.");
      }
      return ExitCode.OK;
    } catch (CorruptLogException e) {
      if (format.json()) {
        Reports.print(context.out(), new JsonObject().put("file", place.toString()).put("verdict", "damaged")
          .put("offset", e.offset()).put("what", e.what()));
      } else {
        Reports.print(context.out(), new Finding(Severity.DAMAGE, place.toString(),
          e.offset(), e.what(), "the state in this file", "take another backup: this one cannot be restored"));
      }
      return ExitCode.DAMAGED;
    }
  }
}
