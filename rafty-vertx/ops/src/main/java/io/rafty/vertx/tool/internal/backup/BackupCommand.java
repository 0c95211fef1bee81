package io.rafty.vertx.tool.internal.backup;

import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.input.Settings;
import io.rafty.vertx.internal.storage.InvisibleCharacterDetector;
import io.rafty.vertx.internal.storage.snapshots.SnapshotScan;
import io.rafty.vertx.tool.internal.folder.BackupFile;
import io.rafty.vertx.tool.internal.remote.Cluster;
import io.rafty.vertx.tool.internal.remote.Server;
import io.rafty.vertx.tool.internal.remote.ServerOptions;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Spool;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty backup}. */
@Command(name = "backup", description = {"Writes the state of a running cluster to a file.",
  "The backup has every command that was acknowledged before it began. Any server except a witness can provide it. The"
    + " file appears only when it is complete, checked and durable. For all groups, FILE is a folder. A backup to a"
    + " pipe needs room in TMPDIR."},
  customSynopsis = "rafty backup [OPTIONS] [SERVER] FILE")
public final class BackupCommand implements Callable<Integer> {

  private static final String ONE_FILE = "name one file to create, as in 'rafty backup monday.backup'";

  private final ToolContext context;

  @Parameters(arity = "1..2", paramLabel = "[SERVER] FILE", hideParamSyntax = true,
    description = "the file to create, or - for standard output; before it HOST:PORT, to use no other server")
  private List<String> arguments = List.of();

  @Option(names = "--overwrite", description = "replace FILE if it exists")
  private boolean overwrite;

  @Option(names = "--no-progress", description = "show no progress bar")
  private boolean noProgress;

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public BackupCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    String name = arguments.get(arguments.size() - 1);
    Path file = Path.of(name);
    if (arguments.size() > 2 || Settings.list(name).stream().limit(1).anyMatch(BackupCommand::isServer)) {
      throw new ToolException(ExitCode.USAGE, ONE_FILE
        + (arguments.size() > 2 ? "" : ": '" + name + "' is a server. For a file of that name, begin it with ./"));
    }
    if (InvisibleCharacterDetector.isIn(name)) {
      throw new ToolException(ExitCode.USAGE, InvisibleCharacterDetector.refusal("the file's name", name));
    }
    boolean piped = file.equals(Spool.PIPE);
    if (piped && context.terminal()) {
      throw new ToolException(ExitCode.USAGE, "a backup is not text: redirect the output, or name a file");
    }
    Download download;
    try {
      download = new Download(context, server(), options.longTimeout(), !noProgress);
    } catch (Cluster.HasGroups groups) {
      if (piped) {
        throw groups;
      }
      return new GroupBackups(context, format, file).take(groups, options.longTimeout(), overwrite);
    }
    if (name.endsWith("/")) {
      throw new ToolException(ExitCode.USAGE, ONE_FILE + ": '" + name + "' is a folder");
    }
    try (Spool spool = Spool.of(file)) {
      SnapshotScan found = download.to(spool.file(), overwrite);
      if (piped) {
        Files.copy(spool.file(), context.bytes());
      }
      format.print(piped ? context.err() : context.out(), BackupFile.json(file, found),
        out -> BackupFile.print(out, file, found));
    }
    return ExitCode.OK.number();
  }

  /** The name of a file or of its folder may end with a time of day, and a folder that exists may have any name. */
  private static boolean isServer(String name) {
    return name.matches("https?://.*") || (PeerAddress.of(name).isPresent() && !name.matches(".*\\d\\d:[0-5]\\d(/.*)?")
      && !Files.isDirectory(Path.of(name.replaceFirst("/.*", ""))));
  }

  private Server server() {
    if (arguments.size() == 2) {
      return options.at(arguments.subList(0, 1)).get(0);
    }
    Cluster cluster = options.cluster();
    return cluster.reach(cluster.withState());
  }
}
