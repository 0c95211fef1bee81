package io.rafty.vertx.tool.internal.recovery;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.internal.storage.verify.DamagedWrite;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.folder.NumberFloorOptions;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * Carries out a {@link RecoveryPlan}, with the folder locked. One append writes the hard state and the entries, in this
 * order. After a crash between the two, the server neither votes nor campaigns until the command is run again. The
 * members and the {@link NumberFloor} are in one write, so the log has both or neither.
 */
public final class ClusterRecovery {

  private static final int TAIL_ENTRIES = 100;
  private static final int TAIL_BYTES = 1 << 20;

  private final ToolContext context;
  private final Disk disk;
  private final RecoveryPlan plan;

  public ClusterRecovery(ToolContext context, Disk disk, RecoveryPlan plan) {
    this.context = context;
    this.disk = disk;
    this.plan = plan;
  }

  /**
   * Removes a damaged last write, and unlocks the folder. The hard state of the new cluster is written first, so that
   * no crash leaves a member of the old cluster that has forgotten a write.
   */
  public Future<Void> dropDamagedWrite(String reason) {
    return disk.<Void>submit(() -> {
      disk.lock();
      List<String> copies = DamagedWrite.keep(disk, plan.after().clusterId());
      new AuditLog(disk).begin(context, reason, plan.toJson("").put("damagedFiles", new JsonArray(copies)));
      DamagedWrite.drop(disk, plan.hardState());
      return null;
    }).eventually(disk::close);
  }

  /** Completes when the new cluster is durable, and the folder is unlocked. */
  public Future<Void> recover(String reason, NumberFloor numbers) {
    LogEntry members = plan.entry();
    Log log = FileLog.create(disk, RaftOptions.DEFAULT_SEGMENT_BYTES);
    return log.open().compose(recovered -> ready(log, recovered))
      .compose(base -> log.read(Math.max(base + 1, plan.self().index() - TAIL_ENTRIES + 1), TAIL_ENTRIES, TAIL_BYTES))
      .compose(tail -> disk.submit(() -> {
        new AuditLog(disk).begin(context, reason,
          plan.toJson(digest(tail)).mergeIn(NumberFloorOptions.toJson(numbers)));
        return true;
      }))
      .compose(audited -> log.append(plan.hardState(),
        List.of(members, numbers.toEntry(members.index() + 1, members.term()))))
      .compose(appended -> disk.submit(() -> {
        new AuditLog(disk).done(context, plan.after().clusterId());
        return true;
      }))
      .eventually(log::close).mapEmpty();
  }

  /**
   * Checks that no server has changed the log before the folder was locked. Returns the index after which the log
   * begins.
   */
  private Future<Long> ready(Log log, RecoveredLog found) {
    long index = found.lastIndex();
    long term = found.termRuns().isEmpty() ? found.baseTerm()
      : found.termRuns().get(found.termRuns().size() - 1).term();
    Survivor self = plan.self();
    if (index == self.index() && term == self.term()) {
      return Future.succeededFuture(found.baseIndex());
    }
    if (plan.snapshot().filter(meta -> meta.lastIncludedIndex() == self.index()
      && meta.lastIncludedTerm() == self.term()).isPresent()) {
      // A crash came before a leader's snapshot had replaced the log (figure 13). Do what the start of a server does.
      return log.compact(self.index(), self.term()).map(self.index());
    }
    return Future.failedFuture(new LogUnavailableException("the log has changed since it was read: it ends with"
      + " entry " + index + " of term " + term + " now. Stop the server first"));
  }

  private static String digest(List<LogEntry> tail) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (LogEntry entry : tail) {
        digest.update(Buffer.buffer().appendLong(entry.index()).appendLong(entry.term())
          .appendByte((byte) entry.type().ordinal()).appendInt(entry.data().length()).appendBuffer(entry.data())
          .getBytes());
      }
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
