package io.rafty.vertx.tool.internal.recovery;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.internal.storage.Finding.Severity;
import io.rafty.vertx.internal.storage.SnapshotLogCheck;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.internal.storage.verify.OutvotedMark;
import io.rafty.vertx.internal.storage.verify.Verifier.Mode;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.folder.DataFolder;
import io.rafty.vertx.tool.internal.folder.FileOwnershipTransfer;
import io.rafty.vertx.tool.internal.folder.NumberFloorOptions;
import io.rafty.vertx.tool.internal.remote.Credentials;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Reports;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty recover}. */
@Command(name = "recover", description = {"Creates a new cluster from one survivor after a permanent loss of quorum.",
  "Acknowledged commands are lost if only lost servers had them. Stop all survivors first. Then run this on each one:",
  "  rafty recover FOLDER --dry-run",
  "It prints the name of the survivor, with the end of its log. It also asks the other members whether they are up: a"
    + " recovery is rejected if they can continue, with or without this server. That takes up to 10 s, and uses the"
    + " port for servers, which is the only one that the folder records.",
  "Then run the command on the survivor with the best log, and name all survivors. It becomes the only member of a new"
    + " cluster. The command is rejected on every other survivor: once the new cluster has a leader, move their folders"
    + " aside, and start them to let them join."
    + " Keep the lost servers from coming back: a majority of them would accept writes as a second cluster (split"
    + " brain).",
  NumberFloorOptions.HELP})
public final class RecoverCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(paramLabel = "FOLDER", description = "the data folder of a survivor, whose server is stopped")
  private Path place = Path.of("");

  @Option(names = "--survivors", paramLabel = "ID=HOST:PORT@TERM:INDEX", split = Survivor.SEPARATOR,
    splitSynopsisLabel = ",", description = "all survivors, as --dry-run prints them")
  private List<String> survivors = List.of();

  @Option(names = "--accept-data-loss",
    description = "required: accept the loss of commands that only lost servers had")
  private boolean accepted;

  @Option(names = "--reason", paramLabel = "TEXT",
    description = "required: why you recover the cluster, for the audit log")
  private String reason = "";

  @Option(names = "--drop-damaged-write", description = "accept a folder in which only the last write of the log is"
    + " damaged, and lose that write, which may have been acknowledged. A copy of the damaged file is kept")
  private boolean dropDamagedWrite;

  @Option(names = "--dry-run", description = "change nothing, and print what would be done")
  private boolean dryRun;

  @Option(names = "--offline", description = "do not ask the other members whether they are up: for machines without"
    + " a network, or if something else responds at their addresses")
  private boolean offline;

  @Option(names = "--snapshots", paramLabel = "FOLDER",
    description = "where the snapshots are, if not in the data folder")
  private Optional<Path> snapshots = Optional.empty();

  @Mixin
  private NumberFloorOptions floors = new NumberFloorOptions();

  @Mixin
  private Credentials credentials = new Credentials();

  @Mixin
  private Format format = new Format();

  @Option(names = "--no-progress", description = "show no progress bar")
  private boolean noProgress;

  public RecoverCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    if (!dryRun && (survivors.isEmpty() || !accepted || reason.isBlank())) {
      throw new ToolException(ExitCode.USAGE, "a recovery needs --survivors, --accept-data-loss and --reason; --dry-run"
        + " shows what it would do");
    }
    List<Survivor> named = survivors.stream().map(Survivor::parse).toList();
    DataFolder folder = DataFolder.of(place, snapshots);
    if (folder.inUse()) {
      throw new ToolException(ExitCode.IN_USE, "a running server uses " + place + ": stop it first");
    }
    FolderReport found = folder.verify(context, !noProgress, Mode.RECOVERY);
    boolean drops = dropDamagedWrite && found.worst() == Severity.DAMAGE;
    FolderReport report = drops ? folder.verify(context, !noProgress, Mode.WITHOUT_DAMAGED_WRITE) : found;
    Optional<JsonObject> before = earlier(report);
    boolean hasOldSnapshot = SnapshotLogCheck.isOfReplacedCluster(report.snapshot(), report.hardState());
    if (report.worst() == Severity.DAMAGE || (hasOldSnapshot && before.filter(recovery ->
      report.snapshot().orElseThrow().lastIncludedIndex() <= recovery.getLong("lastIndex")).isEmpty())) {
      throw new ToolException(ExitCode.DAMAGED, "the folder is damaged, and cannot be recovered: 'rafty verify' says"
        + " where. " + (drops ? "The damage is not only in the last write. " : "") + "Recover another survivor, or"
        + " restore a backup" + (drops ? "" : ". If only the last write is damaged, and no other server has it, add"
        + " --drop-damaged-write"));
    }
    Survivor self = RecoveryPlan.name(report);
    boolean complete = report.configuration().clusterId().equals(report.hardState().clusterId());
    boolean interrupted = !complete && before.isPresent();
    warnIfOutvoted(report.hardState());
    if (!offline) {
      askOthers(report.configuration(), self, interrupted, drops);
    }
    JsonObject result = new JsonObject().put("survivor", self.toString()).put("changed", false);
    if (named.isEmpty()) {
      format.print(context.out(), result, out -> out.println(self.toString()));
      return ExitCode.OK.number();
    }
    if (complete && before.isPresent()
      && (hasOldSnapshot || before.get().getJsonArray("survivors").equals(texts(named)))) {
      if (!dryRun) {
        change(folder, () -> folder.relabelSnapshot(report.hardState().clusterId()));
      }
      format.print(context.out(),
        result.put("changed", hasOldSnapshot && !dryRun).put("after", report.configuration().toJson()),
        out -> out.println("This recovery was done before, at " + before.get().getString("time") + " by "
          + before.get().getString("operator") + ": cluster " + report.hardState().clusterId()
          + (!hasOldSnapshot ? ". Nothing was changed."
          : ". It was interrupted" + (dryRun ? ": run it without --dry-run." : ", and is complete now."))));
      return ExitCode.OK.number();
    }
    return carryOut(RecoveryPlan.of(report, named, interrupted, drops,
      context.newClusterId(report.configuration().clusterId())), folder, drops, result);
  }

  /** Prints the plan, and changes the folder unless this is a dry run. */
  private int carryOut(RecoveryPlan plan, DataFolder folder, boolean drops, JsonObject result) throws IOException {
    NumberFloor numbers = floors.choose(context.clock());
    if (!format.json()) {
      print(plan, drops, numbers);
    }
    if (!dryRun) {
      change(folder, () -> {
        if (drops) {
          new ClusterRecovery(context, FolderDisk.of(place), plan).dropDamagedWrite(reason).await();
        }
        folder.replayJournal(drops);
        new ClusterRecovery(context, FolderDisk.of(place), plan).recover(reason, numbers).await();
        folder.relabelSnapshot(plan.after().clusterId());
      });
    }
    result.put("changed", !dryRun).put("dropsDamagedWrite", drops).put("before", plan.before().toJson())
      .put("after", plan.after().toJson());
    format.print(context.out(), result, out -> out.println(dryRun ? "Nothing was changed: this was a dry run."
      : "Done. The audit log is " + place.resolve(AuditLog.NAME) + "."));
    return ExitCode.OK.number();
  }

  /** A recovery ends the stop of an outvoted server, and gives its state to all servers that join. */
  private void warnIfOutvoted(HardState owner) throws IOException {
    Disk disk = FolderDisk.readOnly(place, bytes -> { });
    try {
      long index = new OutvotedMark(owner.clusterId(), owner.server()).indexIn(disk.list());
      if (index > 0) {
        context.err().println("rafty: the state of this server differs from that of a majority of the voters, at the"
          + " latest since entry " + index + ", and a recovery here keeps that state. To keep the state of the"
          + " majority, recover another survivor, and leave this one out of --survivors. That loses the entries that"
          + " only this server has");
      }
    } finally {
      disk.close();
    }
  }

  private static void change(DataFolder folder, Runnable writing) throws IOException {
    FileOwnershipTransfer ownership = FileOwnershipTransfer.ofServer(folder);
    try {
      writing.run();
    } finally {
      ownership.handOver();
    }
  }

  /**
   * Asks the other members whether they are up. If only this server were cut off, there would be two clusters that
   * accept writes.
   *
   * @param interrupted true if a recovery of this server was interrupted: then it does nothing until that is complete,
   *                    and no longer helps the others to a majority
   * @param damaged     true if this server cannot start, so that it does not help them either
   */
  private void askOthers(Configuration configuration, Survivor self, boolean interrupted, boolean damaged) {
    MemberProbe.Present present = new MemberProbe(configuration, credentials).others(self.id());
    List<String> ids = new ArrayList<>(present.running().stream().map(Member::id).toList());
    String running = names(present.running());
    if (Quorum.of(configuration, ids::contains)) {
      throw RecoveryPlan.refused(ids.size() + " of " + configuration.everybody().size() + " servers respond: there is"
        + " nothing to recover. These servers can continue without this server: " + running + ". " + (interrupted
        ? "The recovery of this server has begun: move its folder aside, and start it to let it join them"
        : "Start this server again, and keep its folder until it follows them") + ". --offline skips this check");
    }
    if (!present.unknown().isEmpty()) {
      object(true, "it is unknown whether these members are running, because they could not be asked: "
        + present.unknown().stream().map(each -> Reports.member(each.member()) + ": " + each.reason())
        .collect(Collectors.joining("; ")) + ". Fix that, and repeat this command");
    }
    if (!interrupted && !damaged) {
      ids.add(self.id());
    }
    boolean runningSuffice = Quorum.of(configuration, ids::contains);
    present.stopped().forEach(member -> ids.add(member.id()));
    boolean allSuffice = Quorum.of(configuration, ids::contains);
    if (!present.stopped().isEmpty()) {
      object(allSuffice && !runningSuffice, "these members respond, but their node has stopped: "
        + names(present.stopped()) + ". Restart each one: its data may be complete. If its disk is broken, stop its"
        + " process and repeat this command");
    }
    if (runningSuffice && !present.running().isEmpty()) {
      object(true, "these members are still running, and are a majority with this server: " + running + ". Start this"
        + " server: there is nothing to recover");
    }
    if (!allSuffice) {
      compareLogs(present.ahead(self), self, interrupted);
      if (!present.running().isEmpty()) {
        context.err().println(interrupted ? "rafty: a recovery of this server has begun, and must be completed. Stop"
          + " these members, which are still running: " + running : "rafty: these members are still running: " + running
          + ". Stop them first, and name them among the survivors");
      }
    }
  }

  /** Objects if another member may have entries that this server lacks: the recovery would drop them. */
  private void compareLogs(List<Member> ahead, Survivor self, boolean interrupted) {
    if (!ahead.isEmpty()) {
      object(true, "these members may have entries that this server lacks: " + names(ahead) + ". Stop each one, and run"
        + " 'rafty recover FOLDER --dry-run' there. If its log ends later than " + self.term() + ":" + self.index()
        + ", recover that member instead, and name " + (interrupted ? "it alone" : "all survivors")
        + ". If not, repeat this command");
    }
  }

  /** Refuses the recovery if the objection is serious. A dry run changes nothing, so it only prints the objection. */
  private void object(boolean serious, String objection) {
    if (serious && !dryRun) {
      throw RecoveryPlan.refused(objection + ". --offline skips this check");
    }
    context.err().println("rafty: " + objection);
  }

  private static String names(List<Member> members) {
    return members.stream().map(Reports::member).collect(Collectors.joining(", "));
  }

  private Optional<JsonObject> earlier(FolderReport report) throws IOException {
    Disk disk = FolderDisk.readOnly(place, bytes -> { });
    try {
      return AuditLog.recoveryTo(disk, report.hardState().clusterId());
    } finally {
      disk.close();
    }
  }

  private static JsonArray texts(List<Survivor> named) {
    return new JsonArray(named.stream().sorted(Survivor.BEST_FIRST).map(Survivor::toString).toList());
  }

  private void print(RecoveryPlan plan, boolean drops, NumberFloor numbers) {
    PrintWriter out = context.out();
    Survivor self = plan.self();
    List<String> ids = plan.survivors().stream().map(Survivor::id).toList();
    out.println("The cluster       " + plan.before().clusterId() + ": " + Reports.members(plan.before()));
    out.println("becomes           " + plan.after().clusterId() + ": " + Reports.members(plan.after()));
    out.println("kept              everything up to entry " + self.index() + ", the last one of term " + self.term());
    List<Member> lost = plan.before().everybody().stream().filter(member -> !ids.contains(member.id())).toList();
    if (drops) {
      out.println("dropped           the damaged last write, if it has entries of this log. Its file is kept");
    }
    if (!lost.isEmpty()) {
      out.println("lost              entries stored only on: " + names(lost));
    }
    out.println("                  It is unknown whether any of it was acknowledged.");
    out.println("then              1. Start server '" + self.id() + "' at " + self.address() + ", without the others.");
    out.println("                  2. Once it is the leader, move the data folders of all other servers aside,");
    out.println("                     and start them with " + self.address() + " among their peers: they join.");
    out.println("                  3. Never start a server again with a folder of the old cluster:");
    out.println("                     a majority of them would accept writes as a second cluster (split brain).");
    out.println();
    if (drops) {
      out.println("If the database of a DiskStateMachine has applied the dropped write, the server does not start.");
      out.println("Then move the database aside. If the server cannot rebuild it, restore a backup.");
    }
    NumberFloorOptions.explain(numbers, out);
  }
}
