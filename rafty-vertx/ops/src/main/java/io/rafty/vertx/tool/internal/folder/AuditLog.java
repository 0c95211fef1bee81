package io.rafty.vertx.tool.internal.folder;

import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.tool.internal.remote.Reply;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The audit log of a data folder: who restored or recovered it, when and why, as one JSON object per line. */
public final class AuditLog {

  public static final String NAME = "recovery-audit.log";

  private final Disk disk;

  public AuditLog(Disk disk) {
    this.disk = disk;
  }

  /** Appends a line, durably. */
  private void add(JsonObject line) throws IOException {
    try (Disk.DiskFile file = disk.open(NAME)) {
      long size = file.size();
      // If a crash has cut a line short, it stays as it is, and the next line begins after it.
      String separator = size > 0 && !endsWithNewline(file, size) ? "\n" : "";
      file.write(size, ByteBuffer.wrap((separator + line.encode() + "\n").getBytes(StandardCharsets.UTF_8)));
      file.force();
    }
    disk.syncFolder();
  }

  private static boolean endsWithNewline(Disk.DiskFile file, long size) throws IOException {
    ByteBuffer last = ByteBuffer.allocate(1);
    file.read(size - 1, last);
    return last.get(0) == '\n';
  }

  private static JsonObject line(ToolContext context, String event) {
    return new JsonObject().put("time", context.clock().instant().toString())
      .put("operator", context.operator().get()).put("event", event);
  }

  public void restored(ToolContext context, String file, SnapshotMeta backup, SnapshotMeta restored,
                       NumberFloor numbers) throws IOException {
    add(line(context, "restore").put("file", file).put("lastIndex", backup.lastIncludedIndex())
      .put("lastTerm", backup.lastIncludedTerm()).put("before", backup.configuration().toJson())
      .put("after", restored.configuration().toJson()).mergeIn(NumberFloorOptions.toJson(numbers)));
  }

  /** True if the folder was restored with the same option {@code --next-id}, or both times without it. */
  public static boolean isRestoredWithSameNextId(Path folder, NumberFloor numbers) throws IOException {
    Disk disk = FolderDisk.readOnly(folder, bytes -> { });
    try {
      return lines(disk, "restore").stream().anyMatch(line ->
        Objects.equals(line.getLong("nextId"), NumberFloorOptions.toJson(numbers).getLong("nextId")));
    } finally {
      disk.close();
    }
  }

  /** Logs a recovery before it changes anything. */
  public void begin(ToolContext context, String reason, JsonObject plan) throws IOException {
    add(line(context, "recover").put("reason", reason).mergeIn(plan));
  }

  public void done(ToolContext context, String clusterId) throws IOException {
    add(line(context, "recovered").put("clusterId", clusterId));
  }

  /** The recovery that created the cluster with that id, if there was one. It may be incomplete. */
  public static Optional<JsonObject> recoveryTo(Disk disk, String clusterId) throws IOException {
    return lines(disk, "recover").stream()
      .filter(line -> line.getJsonObject("after", new JsonObject()).getString("clusterId", "").equals(clusterId))
      .findFirst();
  }

  private static List<JsonObject> lines(Disk disk, String event) throws IOException {
    if (!disk.list().contains(NAME)) {
      return List.of();
    }
    try (Disk.DiskFile file = disk.open(NAME)) {
      ByteBuffer content = ByteBuffer.allocate((int) file.size());
      file.read(0, content);
      return List.of(new String(content.array(), StandardCharsets.UTF_8).split("\n")).stream()
        .map(Reply::object).filter(line -> line.getString("event", "").equals(event)).toList();
    }
  }
}
