package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.tool.internal.recovery.Survivor;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The folder of a busy group after its server was killed: its newest entries are in the server's journal. */
class GroupFolderTest {

  private static final int COMMANDS = 40;

  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path temp;
  private Path killed;
  private RaftGroups busy;

  private record Counter(AtomicInteger count) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(Buffer.buffer().appendInt(count.incrementAndGet()));
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer().appendInt(count.get()))));
    }
  }

  private RaftGroups serve(String folder) {
    // a copy does not lead while its original runs
    List.copyOf(vertx.deploymentIDs()).forEach(id -> Waiting.await(vertx.undeploy(id)));
    RaftGroups server = RaftGroups.create(new RaftOptions().setNodeId("1").setHost("127.0.0.1").setPort(0)
      .setRequestTimeout(Waiting.HANGS).setDataFolder(temp.resolve(folder).toString()));
    Waiting.await(vertx.deployVerticle(server));
    for (String group : List.of("a", "b")) {
      Waiting.await(vertx.deployVerticle(server.verticle(group, new Counter(new AtomicInteger()))));
    }
    return server;
  }

  private static int count(RaftGroups server, String group) {
    return Waiting.await(server.nodes().get(group).request(Buffer.buffer("one more"))).getInt(0);
  }

  @BeforeEach
  void copyTheFolderOfABusyServer() throws IOException {
    busy = serve("running");
    for (int i = 0; i < COMMANDS; i++) {
      count(busy, "a");
      count(busy, "b");
    }
    copy(temp.resolve("running"), temp.resolve("killed"));
  }

  private void copy(Path running, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(running)) {
      for (Path file : files.filter(each -> !each.endsWith("lock")).toList()) {
        Files.copy(file, to.resolve(running.relativize(file)));
      }
    }
    killed = to.resolve("groups/a");
  }

  @AfterEach
  void stop() {
    Waiting.await(vertx.close());
  }

  @Test
  @Tag("full")
  void theNextStartFindsEveryCommand() {
    Program.run("verify", killed).prints(".*the log needs the journal of the server.*");
    assertEquals(COMMANDS + 1, count(serve("killed"), "a"));
  }

  @Test
  void aRecoveryKeepsEveryEntryAndKnowsTheMembersFromTheJournal() throws IOException {
    WorkerExecutor threads = vertx.createSharedWorkerExecutor("disk");
    Journal journal = Journal.create(threads, temp + "/member/journal", 1 << 20, new SplittableRandom(1));
    List<Log> logs = Stream.of("a", "b").map(name -> journal.log(name, threads, temp + "/member/groups/" + name, 4096))
      .toList();
    logs.forEach(log -> Waiting.await(log.open()));
    HardState state = new HardState(new ServerId("1", 1), "cluster", 1, ServerId.NONE);
    Configuration three = new Configuration("cluster",
      Stream.of("1", "2", "3").map(id -> new Member(id, "localhost:" + id, MemberRole.VOTER).in(1)).toList());
    for (int index = 1; index <= COMMANDS; index++) {
      LogEntry entry = index < COMMANDS ? new LogEntry(index, 1, EntryType.NO_OP, Buffer.buffer())
        : new LogEntry(index, 1, EntryType.CONFIGURATION, three.toBuffer());
      logs.forEach(log -> Waiting.await(log.append(state, List.of(entry))));
    }
    copy(temp.resolve("member"), temp.resolve("survivor"));
    Waiting.await(Future.join(logs.stream().map(Log::close).toList()).eventually(journal::close));

    String survivor = Program.run("recover", killed, "--dry-run", "--offline").ends(ExitCode.OK).out().trim();
    assertEquals(COMMANDS, Survivor.parse(survivor).index());
    Program.run("recover", killed, "--offline", "--survivors", survivor, "--accept-data-loss", "--reason", "fire")
      .ends(ExitCode.OK);
    Log alone = FileLog.create(FolderDisk.of(killed), 4096);
    assertEquals(COMMANDS + 2, alone.open().eventually(alone::close).await().lastIndex());
  }

  @Test
  @Tag("full")
  void withoutItsJournalTheFolderIsDamaged() throws IOException {
    Files.move(temp.resolve("killed/journal"), temp.resolve("elsewhere"));
    Program.run("verify", killed).ends(ExitCode.DAMAGED).prints(".*that journal is missing.*");
    Program.run("recover", killed, "--dry-run", "--offline").ends(ExitCode.DAMAGED);
  }

  @Test
  @Tag("full")
  void aSnapshotOfEntriesInTheJournalIsNotTakenForACrash() {
    Waiting.await(busy.nodes().get("a").snapshot().compose(SnapshotStore.Reader::close));
    String report = Program.run("verify", temp.resolve("running/groups/a")).ends(ExitCode.OK).out();
    assertFalse(report.contains("crash"), report);
  }

  @Test
  @Tag("full")
  void afterACleanStopTheFolderNeedsNoJournal() throws IOException {
    Path folder = temp.resolve("running/groups/a");
    Program.run("verify", folder).ends(ExitCode.OK).prints(".*in the journal of the running server.*");
    stop();
    Files.move(temp.resolve("running/journal"), temp.resolve("elsewhere"));
    Program.run("verify", folder).ends(ExitCode.OK);
  }

  @Test
  @ExpectSevere("journal is damaged")
  @Tag("full")
  void aDamagedJournalCondemnsNoMoreThanTheFolderOfTheGroup() throws IOException {
    Path journal = temp.resolve("killed/journal");
    try (Stream<Path> files = Files.list(journal)) {
      Path file = files.filter(each -> each.toString().endsWith(".log")).findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      Arrays.fill(bytes, 300, 340, (byte) 7);
      Files.write(file, bytes);
    }
    Program.run("verify", killed).ends(ExitCode.DAMAGED).prints(".*it repairs itself.*");
    Program.run("recover", killed, "--dry-run", "--offline").ends(ExitCode.DAMAGED);
    Program.run("verify", journal).ends(ExitCode.NO_INPUT);
    Program.run("recover", journal, "--dry-run", "--offline").ends(ExitCode.NO_INPUT);

    assertThrows(CorruptLogException.class, () -> serve("killed"));
    Files.move(temp.resolve("killed/groups"), temp.resolve("elsewhere"));
    RaftGroups server = serve("killed");
    RaftNode lost = server.nodes().get("a");
    Waiting.until("it names the registered cluster", () -> lost.state().note().contains("already exists as cluster "));
    Waiting.await(server.delete("a", lost.state().note().replaceAll(".* as cluster (\\w+),.*", "$1")));
    assertEquals(1, count(server, "a"));
  }
}
