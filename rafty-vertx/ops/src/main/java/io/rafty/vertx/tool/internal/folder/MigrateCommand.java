package io.rafty.vertx.tool.internal.folder;

import io.rafty.vertx.tool.internal.migration.LegacyDataMigration;
import io.rafty.vertx.tool.internal.migration.MigrationException;
import io.rafty.vertx.tool.internal.migration.MigrationProgress;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ProgressBar;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonArray;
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

/** The command {@code rafty migrate}. */
@Command(name = "migrate", description = {"Converts a data folder or backup of release af37554 to the current formats.",
  "Stop all servers, run this on the data folder of each, and start them with the new version. It needs free space for"
    + " a second copy: the original stays in FOLDER/af37554, or in FILE.af37554.",
  "If it is interrupted, run it again. Data of later releases is left as it is."})
public final class MigrateCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(paramLabel = "PLACE", description = "the data folder of a stopped server, with its groups; or a backup")
  private Path place = Path.of("");

  @Option(names = "--snapshots", paramLabel = "FOLDER",
    description = "where the snapshots are, if not in the data folder")
  private Optional<Path> snapshots = Optional.empty();

  @Mixin
  private Format format = new Format();

  @Option(names = "--no-progress", description = "show no progress bar")
  private boolean noProgress;

  public MigrateCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    if (!Files.exists(place)) {
      throw new ToolException(ExitCode.NO_INPUT, "there is no folder or file " + place);
    }
    try (Report report = new Report()) {
      if (Files.isDirectory(place)) {
        LegacyDataMigration.create(report).folder(place, snapshots);
      } else {
        if (!LegacyDataMigration.isOldBackup(place)) {
          BackupFile.check(context, place.toRealPath(), !noProgress);
        }
        LegacyDataMigration.create(report).backup(place);
      }
      format.print(context.out(), new JsonObject().put("places", report.places), out -> { });
      return ExitCode.OK.number();
    } catch (MigrationException e) {
      throw new ToolException(switch (e.reason()) {
        case NO_DATA -> ExitCode.NO_INPUT;
        case OCCUPIED -> ExitCode.CANNOT_CREATE;
        case NOT_OWNER -> ExitCode.IO_ERROR;
      }, String.valueOf(e.getMessage()), e);
    }
  }

  /** Shows a progress bar for each step, and prints a line for each folder or backup that is done. */
  private final class Report implements MigrationProgress, AutoCloseable {

    private final JsonArray places = new JsonArray();
    private Optional<ProgressBar> bar = Optional.empty();

    @Override
    public void begin(String step, long bytes) {
      close();
      bar = Optional.of(new ProgressBar(context.err(), !noProgress && context.terminal(), step, bytes));
    }

    @Override
    public void read(long bytes) {
      bar.ifPresent(shown -> shown.add(bytes));
    }

    @Override
    public void done(Path migrated, Optional<Path> original) {
      close();
      JsonObject json = new JsonObject().put("place", migrated.toString()).put("changed", original.isPresent());
      original.ifPresent(kept -> json.put("original", kept.toString()));
      places.add(json);
      if (!format.json()) {
        context.out().println(migrated + original.map(kept -> ": migrated. The original is kept in " + kept)
          .orElse(": nothing to migrate, it has no data of release af37554"));
      }
    }

    @Override
    public void close() {
      bar.ifPresent(ProgressBar::close);
      bar = Optional.empty();
    }
  }
}
