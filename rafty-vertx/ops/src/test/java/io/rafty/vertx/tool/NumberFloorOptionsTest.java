package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SourceFile;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The floor that {@code rafty restore} and {@code rafty recover} take from the clock or from the operator. */
class NumberFloorOptionsTest {

  private static final long FLOOR = Program.NOW.toEpochMilli() * 1000;

  @TempDir
  private Path temp;
  private Path backup;
  private Path data;

  @BeforeEach
  void writeABackup() throws IOException {
    Path snapshots = temp.resolve("old");
    Folders.snapshot(FolderDisk.of(snapshots), 30, 100);
    try (Stream<Path> files = Files.list(snapshots)) {
      backup = files.filter(file -> file.toString().endsWith(".snapshot")).findFirst().orElseThrow();
    }
    data = temp.resolve("data");
  }

  private Object[] restore(Path from, Object... options) {
    return Stream.concat(Stream.of("restore", from, data, "--id", "a", "--address", "h:1"), Stream.of(options))
      .toArray();
  }

  private Object[] recover(Object... options) {
    String name = Program.run("recover", data, "--dry-run", "--offline").ends(ExitCode.OK).out().trim();
    return Stream.concat(Stream.of("recover", data, "--survivors", name, "--accept-data-loss", "--reason", "fire",
      "--offline"), Stream.of(options)).toArray();
  }

  private static JsonObject lastCommand(Path folder) {
    JsonArray entries = Program.run("log", folder, "--json").ends(ExitCode.OK).json().getJsonArray("entries");
    return entries.getJsonObject(entries.size() - 1).getJsonObject("command");
  }

  private static void assertFloors(long idFloor, Path folder) {
    assertEquals(List.of(FLOOR, idFloor), Stream.of("floor", "idFloor").map(lastCommand(folder)::getLong).toList());
  }

  @Test
  void aRestoreAppendsTheFloorOfItsClock() throws IOException {
    Program.run(restore(backup)).ends(ExitCode.OK)
      .prints(".*16 digits too, and do not fit an int.*--next-id.*");
    assertFloors(FLOOR, data);
    assertEquals(FLOOR, new JsonObject(Files.readString(data.resolve(AuditLog.NAME))).getLong("floor"));
    Program.run("verify", data).ends(ExitCode.OK);
  }

  @Test
  void anOperatorCanGiveTheNextId() {
    assertEquals(500, Program.run(restore(backup, "--next-id", 500, "--json")).ends(ExitCode.OK).json()
      .getLong("nextId"));
    assertFloors(499, data);
  }

  @Test
  void aRecoveryTakesTheNextIdToo() {
    Folders.write(data, "1", 30);
    Program.run(recover("--next-id", 500)).ends(ExitCode.OK).prints("New ids of services are above 499.");
    assertFloors(499, data);
  }

  @Test
  void aNextIdOutOfRangeIsRejected() {
    for (long id : List.of(0L, -1L, (1L << 52) + 1)) {
      Program.run(restore(backup, "--next-id=" + id)).fails(ExitCode.USAGE, "--next-id must be from 1 to");
    }
    assertFalse(Files.exists(data));
  }

  @Test
  void aClockThatCannotBeRightChangesNothing() throws IOException {
    Instant built = Instant.parse(Pattern.compile("outputTimestamp>([^<]+)")
      .matcher(Files.readString(SourceFile.root().resolve("pom.xml"))).results().findFirst().orElseThrow().group(1));
    for (Instant wrong : List.of(Instant.EPOCH, built.minusMillis(1), Instant.parse("2200-01-01T00:00:00Z"))) {
      Program.at(wrong, restore(backup)).fails(ExitCode.REFUSED, "was built at " + built);
      assertFalse(Files.exists(data));
    }
    Folders.write(data, "1", 30);
    Object[] recover = recover();
    Program.at(Instant.EPOCH, recover).fails(ExitCode.REFUSED, "set the clock");
    assertFalse(Files.exists(data.resolve(AuditLog.NAME)));
    Program.at(built, recover).ends(ExitCode.OK);
  }

  @Test
  void allGroupsGetTheFloorOfOneReading() throws IOException {
    Path groups = Files.createDirectory(temp.resolve("monday"));
    Files.copy(backup, groups.resolve("east.backup"));
    Files.copy(backup, groups.resolve("west.backup"));
    StringWriter out = new StringWriter();
    ToolContext fixed = Program.surroundings(out, out, false, 1);
    ToolContext running = new ToolContext(fixed.out(), fixed.err(), false, new RunningClock(), fixed.random(),
      fixed.operator(), fixed.variables(), fixed.in(), fixed.bytes());
    assertEquals(0, Rafty.run(running, Stream.of(restore(groups)).map(String::valueOf).toArray(String[]::new)));
    assertTrue(out.toString().contains("16 digits"), out::toString);
    assertFloors(FLOOR, data.resolve("groups/east"));
    assertFloors(FLOOR, data.resolve("groups/west"));

    Program.at(Program.NOW.plusSeconds(60), restore(groups)).ends(ExitCode.OK).prints(".*Nothing to do in 2.");
    Program.run(restore(groups, "--next-id", 500)).ends(ExitCode.CANNOT_CREATE).prints(".* Failed in 2: .*");
  }

  /** Advances by a second with each reading. */
  private static final class RunningClock extends Clock {

    private final AtomicInteger readings = new AtomicInteger();

    @Override
    public Instant instant() {
      return Program.NOW.plusSeconds(readings.getAndIncrement());
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }
}
