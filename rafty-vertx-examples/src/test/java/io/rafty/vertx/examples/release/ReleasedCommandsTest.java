package io.rafty.vertx.examples.release;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.examples.Programs;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Command lines as scripts have them keep their exit codes, and the fields of the JSON that they print. */
@Tag("full")
class ReleasedCommandsTest {

  private static final Map<String, String> PATIENT = Map.of("RAFTY_TIMEOUT", "10m");

  private final Listing listing = new Listing();
  private String server = "";

  @TempDir
  private Path folder;

  /** SERVER and SERVER_OF_GROUPS stand for the address of the server, and {@code ./} for the folder of the test. */
  private Programs.End run(String line) {
    Programs.End end = Programs.run(Stream.of(line.split(" ")).map(word -> word.startsWith("./")
      ? folder.resolve(word.substring(2)).toString() : word.replaceFirst("SERVER\\w*", server)).toList(), PATIENT);
    listing.add(line, "exit code " + end.code());
    if (line.contains("--json") && end.out().startsWith("{")) {
      listing.addFields(line, new JsonObject(end.out()));
    }
    return end;
  }

  @Test
  void everyReleasedCommandLineEndsAsBefore() throws IOException {
    try (Served example = Served.example(folder.resolve("data"))) {
      server = example.address();
      useTheClient();
      backUp();
      for (String command : List.of("status --wait", "members", "snapshot", "lead 1", "remove 1", "skip 2", "add 9",
        "repair 1")) {
        run("rafty " + command + " --json --servers SERVER");
      }
      run("rafty recover --dry-run --offline ./data");
    }
    workWithFiles();
    workOnAllGroups();
    migrate();
    run("rafty members --json --servers SERVER --timeout 1ms");
    run("kv get greeting --servers SERVER --timeout 100");
    List.of("rafty --version --json", "rafty unknown --json", "kv unknown", "example --unknown").forEach(this::run);
    int port = FreePorts.take(1).get(0);
    listing.add("example with a file as its data folder", "exit code " + Programs.run(List.of("example", "--id", "1",
      "--port", String.valueOf(port), "--data", folder.resolve("one.backup").toString()), Map.of()).code());
    listing.assertKeeps("commands.txt");
  }

  private void useTheClient() {
    for (String command : List.of("put greeting hello", "get greeting", "get missing")) {
      String line = "kv " + command + " --servers SERVER --timeout 600000";
      String printed = run(line).out().strip();
      if (command.equals("get greeting")) {
        listing.add(line, "prints " + printed);
      }
    }
  }

  private void backUp() {
    run("rafty backup --no-progress http://SERVER ./one.backup");
    run("rafty backup --overwrite --timeout 60 --header X-Who:me http://SERVER ./one.backup");
    run("rafty backup --json --servers SERVER ./two.backup");
    run("rafty backup --json --servers SERVER ./one.backup");
  }

  private void workOnAllGroups() throws IOException {
    try (Served groups = Served.groups(folder.resolve("groups"), "orders")) {
      server = groups.address();
      for (String command : List.of("status --wait", "lead", "lead 1", "snapshot", "remove 1", "repair 1",
        "backup ./all-groups")) {
        run("rafty " + command + " --json --servers SERVER_OF_GROUPS");
      }
      run("rafty members --group orders --json --servers SERVER_OF_GROUPS");
    }
    run("rafty restore --json ./all-groups ./restored-groups --id 1 --address SERVER_OF_GROUPS");
  }

  private void migrate() throws IOException {
    new Archive("af37554", "backup").unpack(folder.resolve("old"));
    run("rafty verify --json ./old/kv.backup");
    run("rafty migrate --json --no-progress ./old/kv.backup");
    run("rafty migrate --json ./missing");
  }

  private void workWithFiles() throws IOException {
    run("rafty verify ./one.backup");
    run("rafty verify --json ./one.backup");
    run("rafty verify ./missing");
    run("rafty dump --json --backup ./one.backup");
    run("rafty restore ./one.backup ./restored --id 1 --address SERVER");
    run("rafty restore --json ./one.backup ./another --id 1 --address SERVER");
    run("rafty verify --json ./restored");
    run("rafty migrate --json ./restored");
    run("rafty recover --json --dry-run --offline ./data");
    byte[] backup = Files.readAllBytes(folder.resolve("two.backup"));
    backup[backup.length / 2] ^= 1;
    Files.write(folder.resolve("damaged.backup"), backup);
    run("rafty verify --json ./damaged.backup");
  }
}
