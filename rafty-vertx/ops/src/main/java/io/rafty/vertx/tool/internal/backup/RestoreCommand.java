package io.rafty.vertx.tool.internal.backup;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.internal.storage.InvisibleCharacterDetector;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.folder.DataFolder;
import io.rafty.vertx.tool.internal.folder.NumberFloorOptions;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Spool;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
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

/** The command {@code rafty restore}. */
@Command(name = "restore", description = {
  "Creates the data folder for the first server of a new cluster from a backup.",
  "The new cluster has an id of its own, so servers of the old one can never mix with it. Start the server, and let"
    + " others with empty folders join it.",
  "The folder may contain only entries such as lost+found, and subfolders whose names start with aside-. For root, the"
    + " new files get the owner of the folder or of its nearest existing parent. A backup from a pipe needs room in"
    + " TMPDIR.",
  NumberFloorOptions.HELP})
public final class RestoreCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(index = "0", paramLabel = "FILE",
    description = "the backup, a folder with the backups of all groups, or - for standard input")
  private Path file = Path.of("");

  @Parameters(index = "1", paramLabel = "FOLDER", description =
    "the data folder to create; if it exists, it must be empty")
  private Path folder = Path.of("");

  @Option(names = "--id", required = true, paramLabel = "ID", description = "nodeId of the server")
  private String id = "";

  @Option(names = "--address", required = true, paramLabel = "HOST:PORT",
    description = "the address at which other servers reach this one")
  private String address = "";

  @Option(names = "--snapshots", paramLabel = "FOLDER",
    description = "where to put the snapshots, if not in the data folder")
  private Optional<Path> snapshots = Optional.empty();

  @Mixin
  private NumberFloorOptions floors = new NumberFloorOptions();

  @Mixin
  private Format format = new Format();

  @Option(names = "--no-progress", description = "show no progress bar")
  private boolean noProgress;

  public RestoreCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    Member first = member();
    NumberFloor numbers = floors.choose(context.clock());
    if (Files.isDirectory(file) && snapshots.isEmpty()) {
      int code = new GroupBackups(context, format, file).restore(folder, this::member, numbers);
      if (code == ExitCode.OK.number() && !format.json()) {
        NumberFloorOptions.explain(numbers, context.out());
      }
      return code;
    }
    try (Spool spool = Spool.of(file)) {
      String clusterId = new ClusterRestore(context, spool.filled(context.in()), !noProgress)
        .into(DataFolder.of(folder, snapshots), first, numbers);
      String owner = Files.getOwner(folder.resolve(AuditLog.NAME)).getName();
      format.print(context.out(), new JsonObject().put("folder", folder.toString()).put("clusterId", clusterId)
        .put("id", id).put("address", address).put("owner", owner).mergeIn(NumberFloorOptions.toJson(numbers)), out -> {
          out.println(folder + ": server '" + id + "', the only member of the new cluster " + clusterId);
          out.println("Start it with nodeId '" + id + "' and the address " + address + ". Then start others,"
            + " with empty folders and " + address + " among their peers: they join.");
          out.println("Do not restore any other server. This server stops serving if it finds that the old cluster has"
            + " a leader: a server that has lost its disk needs no backup, only an empty folder.");
          NumberFloorOptions.explain(numbers, out);
          out.println("The files belong to user " + owner + ". If the server runs as another user, change their owner"
            + " with 'chown -R'.");
        });
    }
    return ExitCode.OK.number();
  }

  private Member member() {
    try {
      PeerAddress.parse(address);
      address = address.replaceFirst("/+$", "");
      if (InvisibleCharacterDetector.isIn(id)) {
        throw new IllegalArgumentException(InvisibleCharacterDetector.refusal("the id", id));
      }
      return new Member(id, address, MemberRole.VOTER).in(context.newIncarnation());
    } catch (IllegalArgumentException e) {
      throw new ToolException(ExitCode.USAGE, e.getMessage(), e);
    }
  }
}
