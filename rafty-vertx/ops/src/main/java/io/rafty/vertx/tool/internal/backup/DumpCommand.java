package io.rafty.vertx.tool.internal.backup;

import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.session.SnapshotStateFinder;
import io.rafty.vertx.internal.storage.snapshots.SnapshotDataStream;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.service.internal.dump.DumpException;
import io.rafty.vertx.service.internal.dump.ServiceDump;
import io.rafty.vertx.service.internal.dump.StatePath;
import io.rafty.vertx.tool.internal.folder.BackupFile;
import io.rafty.vertx.tool.internal.remote.Cluster;
import io.rafty.vertx.tool.internal.remote.ServerOptions;
import io.rafty.vertx.tool.internal.terminal.CheckedOutput;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Spool;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty dump}. */
@Command(name = "dump", description = {"Prints the state of a service as JSON lines, from a cluster or a backup.",
  "Each entry of a collection is one line, with its path and its value. Hidden fields are included. From a cluster,"
    + " the command makes the leader take a snapshot, and downloads it to TMPDIR, which requires an operator's"
    + " credentials. For several lookups, run 'rafty backup' once, and use --backup.",
  "A path consists of fields, keys, list indexes and set elements. In a key that is JSON, spaces, the order of the"
    + " fields and the notation of numbers do not matter, an empty Optional may be left out, and a slash needs no"
    + " escape. An old backup of Service.of has no stored types: write its numbers in quotes if a dump does, and select"
    + " the elements of its sets by their position. A collection without a schema is shown as one raw array."})
public final class DumpCommand implements Callable<Integer> {

  private static final String AS_STORED = "in the stored form: an array of an id and the elements, or of an id and"
    + " alternating keys and values";

  private final ToolContext context;

  @Parameters(arity = "0..1", paramLabel = "PATH", description = "the part of the state, such as articles or"
    + " articles/42; write a key that is a record as JSON; within a key, write ~1 for a slash and ~0 for a tilde")
  private String path = "";

  @Option(names = "--backup", paramLabel = "FILE", description = "read this backup or snapshot instead of a cluster;"
    + " - for standard input, or the folder with the backups of all groups")
  private Optional<Path> backup = Optional.empty();

  @Option(names = "--machine", paramLabel = "NAME", description = "the state machine, if it has a name")
  private String machine = StateMachines.UNNAMED;

  @Option(names = "--no-progress", description = "show no progress bar")
  private boolean noProgress;

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public DumpCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    try {
      StatePath selected = StatePath.parse(path);
      if (backup.isEmpty()) {
        dumpCluster(selected);
      } else {
        dumpBackup(backup.get(), selected);
      }
      return ExitCode.OK.number();
    } catch (DumpException e) {
      throw new ToolException(e.kind() == DumpException.Kind.INVALID_PATH ? ExitCode.USAGE : ExitCode.NO_INPUT,
        String.valueOf(e.getMessage()), e);
    } catch (CheckedOutput.FailedException e) {
      // print no message, because 'rafty dump | head' ends here too
      return ExitCode.IO_ERROR.number();
    }
  }

  private void dumpCluster(StatePath selected) throws IOException {
    // catch a backup that was given as the path: the operator would otherwise get a confusing error about a server or a
    // field
    if (path.endsWith(".backup") && Files.exists(Path.of(path))) {
      throw new ToolException(ExitCode.USAGE, "'" + path + "' is a file: write --backup " + ShellWord.of(path));
    }
    Cluster cluster = options.cluster();
    Download download = new Download(context, cluster.reach(cluster.withState()), options.longTimeout(), !noProgress);
    try (Spool spool = Spool.of(Spool.PIPE)) {
      download.to(spool.file(), false);
      dumpFile(spool.file(), selected);
    }
  }

  private void dumpBackup(Path named, StatePath selected) throws IOException {
    try (Spool spool = Spool.of(named)) {
      Path given = spool.filled(context.in());
      Path file = Files.isDirectory(given) ? new GroupBackups(context, format, given).fileOf(options.group()) : given;
      // check the whole file before printing, so that a script cannot act on the first lines of a damaged backup
      BackupFile.read(context, file, !noProgress, "Checking");
      dumpFile(file, selected);
    }
  }

  private void dumpFile(Path file, StatePath selected) throws IOException {
    Path real = file.toRealPath();
    String name = real.getFileName().toString();
    Disk disk = FolderDisk.readOnly(Objects.requireNonNull(real.getParent()), read -> { });
    try (Disk.DiskFile opened = disk.open(name)) {
      ServiceDump dump = open(new SnapshotStateFinder(new SnapshotDataStream(disk, name, opened)));
      if (dump.isRaw()) {
        context.err().println("rafty: the snapshot has no schema, so each collection is printed " + AS_STORED);
      }
      if (dump.print(selected, new CheckedOutput(context.out())) && !dump.isRaw()) {
        context.err().println("rafty: some fields are newer than the schema in the snapshot, so their collections were"
          + " printed " + AS_STORED + ". Repeat this when all servers run the same code");
      }
    } catch (StreamCorruptedException | EOFException e) {
      throw new ToolException(ExitCode.NO_INPUT, "this release cannot read the snapshot, because "
        + Objects.requireNonNullElse(e.getMessage(), "it ends too early") + ": use the tool of the release that wrote"
        + " it", e);
    } finally {
      disk.close();
    }
  }

  private ServiceDump open(SnapshotStateFinder finder) throws IOException {
    Optional<InputStream> state = finder.find(machine);
    List<String> others = finder.passedNames();
    if (state.isEmpty()) {
      throw new ToolException(ExitCode.NO_INPUT, "there is no state machine '" + machine + "': leave out --machine"
        + (others.isEmpty() ? "" : ", or choose from " + String.join(", ", others)));
    }
    try {
      return ServiceDump.open(state.get());
    } catch (DumpException e) {
      if (e.kind() == DumpException.Kind.NOT_A_SERVICE && machine.isEmpty() && !others.isEmpty()) {
        throw new ToolException(ExitCode.NO_INPUT, "the state machine without a name is not a Service: choose one of "
          + String.join(", ", others) + " with --machine", e);
      }
      throw e;
    }
  }
}
