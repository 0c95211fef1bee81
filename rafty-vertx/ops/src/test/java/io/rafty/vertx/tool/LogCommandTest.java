package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code rafty log}: ranges, the entries of a service, and damage. */
class LogCommandTest {

  record Book(List<String> guests) {
  }

  record Sign(String name) implements Command<Integer> {
  }

  @TempDir
  private Path folder;

  private static List<Long> indexes(Program result) {
    return result.json().getJsonArray("entries").stream().map(entry -> ((JsonObject) entry).getLong("index")).toList();
  }

  @Test
  void aRangeSpansFilesAndBeginsAfterTheSnapshot() {
    Folders.write(folder, "1", 100);
    Folders.snapshot(folder, 30, 100);
    Folders.compact(folder, 30);
    assertEquals(LongStream.rangeClosed(51, 100).boxed().toList(),
      indexes(Program.run("log", folder, "--json").ends(ExitCode.OK)));
    assertEquals(LongStream.rangeClosed(31, 77).boxed().toList(),
      indexes(Program.run("log", folder, "--json", "--from", 2, "--to", 77)));
    assertEquals(List.of(), indexes(Program.run("log", folder, "--json", "--from", 101)));
    Program.run("log", folder, "--from", 100).prints("The log has the entries 31 to 100.", "100 term=6 .*");
    Program.run("log", folder, "--from", 5, "--to", 4).fails(ExitCode.USAGE, "the range is empty");
    Program.run("log", folder.resolve("snapshots")).fails(ExitCode.NO_INPUT, "not a data folder");
  }

  @Test
  void theEntriesBeforeDamageArePrinted() throws IOException {
    Folders.write(folder, "1", 100);
    Path first = folder.resolve("0000000000000000001.log");
    byte[] bytes = Files.readAllBytes(first);
    bytes[700] ^= 4;
    Files.write(first, bytes);
    Program result = Program.run("log", folder, "--json").ends(ExitCode.DAMAGED);
    assertEquals(1, indexes(result).get(0));
    assertTrue(result.json().getString("damage").contains(first.getFileName().toString()), result::toString);

    Disk inUse = FolderDisk.of(folder);
    inUse.lock();
    try {
      Program.run("log", folder).ends(ExitCode.DAMAGED);
    } finally {
      inUse.close();
    }
  }

  @Test
  void commandsAndWritesAreJsonWithoutControlCharacters() {
    String name = "ann" + Character.toString(0x9b) + "2J";
    Service<Book, Void> created = Service.create("book", Book.class).command(Sign.class, (book, command, step) -> {
      book.guests.add(command.name);
      return book.guests.size();
    });
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(0)
      .setRequestTimeout(600_000).setDataFolder(folder.toString()), created.newMachine())
      .machine("own", (index, command) -> Future.succeededFuture(Buffer.buffer()));
    Vertx vertx = Vertx.vertx();
    try {
      vertx.deployVerticle(server).await();
      created.on(server.node()).request("key", new Sign(name)).await();
      server.node().machine("own").request(created.commands().encode(new Sign(name))).await();
      Program text = Program.run("log", folder).ends(ExitCode.OK).prints(".* writes=.*ann.u009b2J.* result=1",
        ".* machine=\"own\" command=.*Sign.*ann.u009b2J.*", "1 .* configuration=.*\"a\".*");
      assertFalse(text.out().contains(name));
      JsonArray entries = Program.run("log", folder, "--json").json().getJsonArray("entries");
      assertEquals(JsonObject.of("Sign", JsonObject.of("name", name)),
        entries.getJsonObject(entries.size() - 1).getJsonObject("command"));
    } finally {
      vertx.close().await();
    }
  }
}
