package io.rafty.vertx.tool.internal.folder;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.internal.storage.Finding;
import io.rafty.vertx.internal.storage.Finding.Severity;
import io.rafty.vertx.internal.storage.snapshots.SnapshotScan;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Reports;
import io.rafty.vertx.tool.internal.terminal.Spool;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty verify}. */
@Command(name = "verify",
  description = {"Checks a data folder or backup, and reports its contents and any damage.",
    "It changes nothing, and needs little memory. An incomplete last write is normal after a crash, or while the server"
      + " is running. A backup from a pipe needs room in TMPDIR."})
public final class VerifyCommand implements Callable<Integer> {

  private static final String NO_DAMAGE = "No damage found.";

  private final ToolContext context;

  @Parameters(paramLabel = "PLACE",
    description = "a data folder, a backup or snapshot file, a backup of all groups, or - for standard input")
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
      if (!BackupFolder.groups(place).isEmpty() || BackupFolder.isIncomplete(place)) {
        return groupBackups();
      }
      throw new ToolException(ExitCode.NO_INPUT, place + " is not a data folder: it has no log and no hard state");
    }
    if (format.json()) {
      Reports.print(context.out(), Reports.json(place.toString(), inUse, report));
    } else {
      Reports.print(context.out(), place.toString(), report);
    }
    return Reports.exitCode(report.worst());
  }

  private ExitCode groupBackups() throws IOException {
    JsonObject groups = new JsonObject();
    List<String> unusable = new ArrayList<>();
    for (String group : BackupFolder.groups(place)) {
      Path file = place.resolve(group + BackupFolder.SUFFIX);
      try {
        if (!isSound(file, file, json -> groups.put(group, json))) {
          unusable.add(group);
        }
      } catch (ToolException notABackup) {
        context.err().println("rafty: " + notABackup.getMessage());
        groups.put(group, notABackup.toJson());
        unusable.add(group);
      }
    }
    boolean incomplete = BackupFolder.isIncomplete(place);
    if (incomplete) {
      context.err().println("rafty: " + BackupFolder.describeIncomplete(place) + ". Take another backup");
    }
    boolean sound = unusable.isEmpty() && !incomplete;
    JsonObject json = new JsonObject().put("folder", place.toString()).put("verdict", sound ? "sound" : "damaged")
      .put("incomplete", incomplete).put("groups", groups);
    format.print(context.out(), json, out -> out.println(sound ? NO_DAMAGE : unusable.isEmpty()
      ? "The backup is incomplete." : "These groups cannot be restored: " + String.join(", ", unusable)));
    return sound ? ExitCode.OK : ExitCode.DAMAGED;
  }

  private ExitCode file() throws IOException {
    try (Spool spool = Spool.of(place)) {
      boolean sound = isSound(spool.filled(context.in()), place, json -> Reports.print(context.out(), json));
      if (sound && !format.json()) {
        context.out().println(NO_DAMAGE);
      }
      return sound ? ExitCode.OK : ExitCode.DAMAGED;
    }
  }

  /** Checks a file, and reports on it under {@code name}: as text, or with {@code --json} to the consumer. */
  private boolean isSound(Path file, Path name, Consumer<JsonObject> json) throws IOException {
    try {
      SnapshotScan found = BackupFile.read(context, file, !noProgress, "Reading");
      if (format.json()) {
        json.accept(BackupFile.json(name, found));
      } else {
        BackupFile.print(context.out(), name, found);
      }
      return true;
    } catch (CorruptLogException e) {
      if (format.json()) {
        json.accept(new JsonObject().put("file", name.toString()).put("verdict", "damaged")
          .put("offset", e.offset()).put("what", e.what()));
      } else {
        Reports.print(context.out(), new Finding(Severity.DAMAGE, name.toString(),
          e.offset(), e.what(), "the state in this file", "take another backup: this one cannot be restored"));
      }
      return false;
    }
  }
}
