package io.rafty.vertx.tool.internal.recovery;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * What a recovery changes. It makes a new cluster, with a new id, whose only member is the survivor with the most
 * up-to-date log. The others join it with empty folders, so every log is a copy of that one. Messages from servers of
 * the old cluster are refused.
 *
 * @param self      the server whose folder it is
 * @param before    the members before the recovery
 * @param snapshot  the newest snapshot
 * @param hardState the new hard state
 * @param entry     the entry to append: the new members, in a new term
 */
public record RecoveryPlan(List<Survivor> survivors, Survivor self, Configuration before,
                           Optional<SnapshotMeta> snapshot, HardState hardState, LogEntry entry) {

  /** The server of a folder, as the operator must name it. */
  public static Survivor name(FolderReport report) {
    HardState hard = report.hardState();
    if (hard.fresh() || report.configuration().equals(Configuration.NONE)) {
      throw new ToolException(ExitCode.NO_INPUT, "the folder does not belong to a member of a cluster");
    }
    String id = hard.server().name();
    String address = report.configuration().member(id).map(Member::address).orElse("HOST:PORT");
    return new Survivor(id, address, report.lastTerm(), report.lastIndex());
  }

  /**
   * Creates the plan, or refuses.
   *
   * @param resumed   true if a recovery of this folder was interrupted: then it looks as if the server had just joined
   * @param damaged   true if the report omits a damaged last write, with which the server does not start
   * @param clusterId the id of the new cluster, never used before
   */
  public static RecoveryPlan of(FolderReport report, List<Survivor> survivors, boolean resumed, boolean damaged,
                                String clusterId) {
    Survivor found = name(report);
    List<Survivor> sorted = survivors.stream().sorted(Survivor.BEST_FIRST).toList();
    Survivor self = sorted.stream().filter(survivor -> survivor.id().equals(found.id())).findFirst()
      .orElseThrow(() -> refused("the folder belongs to server '" + found.id() + "', which is not among the survivors"
        + " " + sorted));
    if (sorted.stream().map(Survivor::id).distinct().count() < sorted.size()) {
      throw refused("a survivor is named twice: " + sorted);
    }
    if (self.term() != found.term() || self.index() != found.index()) {
      throw refused("the log of server '" + self.id() + "' ends with " + found.term() + ":" + found.index() + ", not "
        + self.term() + ":" + self.index() + ": run --dry-run on each survivor again");
    }
    checkMajority(report.configuration(),
      sorted.stream().filter(survivor -> survivor != self || !(resumed || damaged)).toList());
    ServerId server = report.hardState().server();
    if (!resumed && report.configuration().everybody().stream().noneMatch(member -> member.serverId().equals(server))) {
      throw refused("server '" + self.id() + "' has joined the cluster, but never caught up, or its folder is a"
        + " copy: recover another survivor");
    }
    if (sorted.get(0) != self) {
      throw refused("server '" + sorted.get(0).id() + "' has a more up-to-date log: recover that server. Once it is the"
        + " leader, move the folder of this server aside, and let it join");
    }
    Configuration after = new Configuration(clusterId, List.of(new Member(self.id(), self.address(),
      MemberRole.VOTER).in(server.incarnation()))).skipping(passedOver(report));
    // Later terms and votes of the old cluster do not matter: the new cluster has its own.
    long term = self.term() + 1;
    LogEntry entry = new LogEntry(self.index() + 1, term, EntryType.CONFIGURATION, after.toBuffer());
    // Until the entry is written, the log names the members of the old cluster, and the server does not vote among
    // those. So after a crash between the two writes, it does nothing until the command is run again.
    HardState hard = new HardState(server, clusterId, term, ServerId.NONE);
    return new RecoveryPlan(sorted, self, report.configuration(), report.snapshot(), hard, entry);
  }

  /**
   * The entries that the new cluster skips. If the survivor applied an entry before the old cluster decided to skip it,
   * the entry stays in the survivor's state, which all others will copy.
   */
  private static List<Long> passedOver(FolderReport report) {
    return report.configuration().skipped().stream().filter(index -> report.snapshot().filter(state ->
      index <= state.lastIncludedIndex() && !state.configuration().skipped().contains(index)).isEmpty()).toList();
  }

  private static void checkMajority(Configuration configuration, List<Survivor> survivors) {
    List<String> ids = survivors.stream().map(Survivor::id).toList();
    if (Quorum.of(configuration, ids::contains)) {
      throw refused("the survivors " + ids + " are a majority of the voters " + configuration.voters()
        + ": nothing needs to be recovered. Start them, and remove those that are lost. A server that says that it was"
        + " replaced, or does not start because of damage, is not a survivor: leave it out");
    }
  }

  static ToolException refused(String why) {
    return new ToolException(ExitCode.REFUSED, why + ". Nothing was changed");
  }

  /** The members of the new cluster. */
  Configuration after() {
    return Configuration.fromBuffer(entry.data());
  }

  /** The plan as the audit log has it, with the digest of the last entries. */
  JsonObject toJson(String tailSha256) {
    return new JsonObject().put("survivors", new JsonArray(survivors.stream().map(Survivor::toString).toList()))
      .put("lastIndex", self.index()).put("lastTerm", self.term()).put("tailSha256", tailSha256)
      .put("before", before.toJson()).put("after", after().toJson()).put("newTerm", entry.term());
  }
}
