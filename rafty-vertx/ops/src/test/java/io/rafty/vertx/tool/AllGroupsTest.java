package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without {@code --group}, a command is for all groups. */
class AllGroupsTest {

  private static final List<String> GROUPS = List.of("orders", "users");

  @TempDir
  private Path temp;

  private static RaftGroups start(Servers servers, String id, boolean balanced, String... peers) {
    return start(servers, id, balanced, KeyValueStateMachine::create, peers);
  }

  private static RaftGroups start(Servers servers, String id, boolean balanced, Supplier<StateMachine> code,
                                  String... peers) {
    RaftGroups host = RaftGroups.create(new RaftOptions().setNodeId(id).setHost("127.0.0.1")
      .setPort(PeerAddress.parse(servers.address(id)).port()).setDataFolder(servers.data(id).toString())
      .setPeers(List.of(peers)).setRequestTimeout(Waiting.HANGS).setBalanceLeaders(balanced));
    await(servers.vertx().deployVerticle(host));
    GROUPS.forEach(name -> await(servers.vertx().deployVerticle(host.verticle(name, code.get()))));
    return host;
  }

  private static long led(RaftGroups host) {
    return host.nodes().values().stream().filter(node -> node.state().isLeader()).count();
  }

  /** Repeats a command until it succeeds, because a group may lose its leader on a busy machine. */
  private static void succeeds(Servers servers, String at, Object... words) {
    until(List.of(words) + " succeeds", () -> servers.rafty(at, words).code() == 0);
  }

  @Test
  void aServerIsAddedLeadsAndIsRemovedInAllGroupsAndNothingIsDoneTwice() throws IOException {
    try (Servers servers = new Servers(temp, "a", "b")) {
      RaftGroups first = start(servers, "a", false);
      RaftGroups second = start(servers, "b", false, servers.address("a"));

      succeeds(servers, "a", "add", "b=" + servers.address("b"));
      servers.rafty("a", "add", "b=" + servers.address("b")).prints(".* 0 of 2 groups. Nothing to do in 2.");
      servers.rafty("a", "remove", "b", "cc").fails(ExitCode.REFUSED, "'cc' is a member of no group: choose from a, b");
      List.of("lead", "repair", "snapshot")
        .forEach(command -> servers.rafty("a", command, "cc").fails(ExitCode.REFUSED, "'cc'"));
      servers.rafty("a", "add", "b", "--remove", "cc").fails(ExitCode.REFUSED, "'cc'");
      assertTrue(servers.rafty("a", "lead", "b").err().contains("balanceLeaders"));
      succeeds(servers, "a", "lead", "b");
      servers.rafty("a", "status", "--wait").prints("Groups led: .*b [12]");
      until("the leaders are spread", () -> servers.rafty("a", "lead").code() == 0 && led(first) == 1);
      succeeds(servers, "a", "snapshot");
      servers.rafty("a", "repair", "b").ends(ExitCode.OK).prints(".* Nothing to do in 2.");
      succeeds(servers, "a", "remove", "b");

      until("the first server leads alone", () -> led(first) == 2 && led(second) == 0);
      servers.rafty("a", "remove", "b").ends(ExitCode.OK).prints("Removed b from 0 of 2 groups. Nothing to do in 2.");
      Program refused = servers.rafty("a", "remove", "a").ends(ExitCode.REFUSED).prints(".* Failed in 2: .*");
      assertEquals(2, refused.err().lines().filter(line -> line.matches("rafty: group .*last voter.*")).count());
    }
  }

  @Test
  @Tag("full")
  void aServerThatBuildsIndexesGetsNoLeadership() throws IOException {
    try (Servers servers = new Servers(temp, "a", "b")) {
      RaftGroups first = start(servers, "a", false);
      RaftGroups second = start(servers, "b", false, servers.address("a"));
      succeeds(servers, "a", "add", "b=" + servers.address("b"));
      succeeds(servers, "a", "lead", "a");
      servers.rafty("a", "status", "--wait").ends(ExitCode.OK);

      reportIndexBuild(second, "building the indexes [email]");
      // on a busy machine, an election may move a leader too
      until("no leader is moved", () -> servers.rafty("a", "lead", "a").code() == 0
        && servers.rafty("a", "lead").out().contains("Nothing to do in 2") && led(first) == 2);

      reportIndexBuild(second, "");
      until("the leaders are spread", () -> servers.rafty("a", "lead").code() == 0 && led(first) == 1);
    }
  }

  record Notes(List<String> notes) {
  }

  record Note(String text) implements Command<Boolean> {
  }

  @Test
  @Tag("full")
  @ExpectSevere("it requires version 1")
  void aMixedDeploymentTakesNoSnapshotAndEachGroupJudgesItsOwnData() throws IOException {
    Service<Notes, Void> old = Service.create("notes", Notes.class)
      .command(Note.class, (state, note, step) -> state.notes.add(note.text));
    try (Servers servers = new Servers(temp, "a", "b")) {
      RaftGroups first = start(servers, "a", false, old::newMachine);
      RaftGroups second = start(servers, "b", false, old::newMachine, servers.address("a"));
      succeeds(servers, "a", "add", "b=" + servers.address("b"));
      Waiting.answer(() -> old.on(first.nodes().get("orders")).request("once", new Note("tea")));
      succeeds(servers, "a", "snapshot", "--if-same-code");

      await(servers.vertx().undeploy(second.deploymentID()));
      RaftGroups upgraded = start(servers, "b", false, old.requiresVersion(1)::newMachine, servers.address("a"));
      until("the group with data rejects the code",
        () -> upgraded.nodes().get("orders").state().note().contains("Run an earlier release first"));
      until("the unused group is healthy, but mixed", () -> {
        Program refused = servers.rafty("a", "snapshot", "--if-same-code");
        return refused.err().matches("(?s).*orders: [^\\n]*not healthy.*users: [^\\n]*different code.*")
          && refused.out().contains("0 of 2 groups");
      });
    }
  }

  private static void reportIndexBuild(RaftGroups host, String detail) {
    host.nodes().values().forEach(node -> {
      ((LocalNode) node).tell(HealthConditionKind.INDEX_BUILDING, "users", detail);
      await(node.vitals());
    });
  }

  @Test
  @Tag("full")
  void leadersMoveToANewServerByThemselves() throws IOException {
    try (Servers servers = new Servers(temp, "a", "b")) {
      RaftGroups first = start(servers, "a", true);
      RaftGroups second = start(servers, "b", true, servers.address("a"));

      until("each leads one", () -> led(first) == 1 && led(second) == 1);
      until("the report says so", () -> await(second.nodes().get("users").inspect("b")).getJsonObject("groups")
        .encode().equals("{\"led\":1,\"all\":2}"));
    }
  }

  @Test
  void allGroupsAreBackedUpAndRestored() throws IOException {
    try (Servers servers = new Servers(temp, "a", "b")) {
      RaftGroups old = start(servers, "a", true);
      GROUPS.forEach(name -> await(old.nodes().get(name)
        .request(KvCommand.CODEC.encode(KvCommand.put("k", Buffer.buffer("of " + name), KvCommand.ANY)))));
      Path backup = temp.resolve("monday");

      servers.rafty("a", "backup", backup).ends(ExitCode.OK).prints(".* has new backups of 2 of 2 groups.");
      assertFalse(Files.exists(backup.resolve("incomplete")));
      servers.rafty("a", "backup", backup).fails(ExitCode.CANNOT_CREATE, "--overwrite");
      await(old.nodes().get("users").stop());
      assertTrue(servers.rafty("a", "backup", backup, "--overwrite").err().contains("rafty: group users: "));
      assertTrue(Files.exists(backup.resolve("incomplete")));
      await(servers.vertx().undeploy(old.deploymentID()));

      Object[] restore = {"restore", backup, servers.data("b"), "--id", "b", "--address", servers.address("b")};
      Files.createFile(Files.createDirectories(servers.data("b").resolve("groups/.users.restoring")).resolve("lock"));
      assertTrue(Program.run(restore).ends(ExitCode.OK).prints("Restored 2 of 2 groups.").err().contains("warning"));
      Program.run(restore).ends(ExitCode.OK).prints("Restored 0 of 2 groups. Nothing to do in 2.");
      Program.run("restore", backup, servers.data("b"), "--id", "c", "--address", servers.address("b"))
        .ends(ExitCode.CANNOT_CREATE).prints(".* Failed in 2: .*");
      Program.run("restore", backup, servers.data("b"), "--id", "b", "--address", servers.address("a"))
        .ends(ExitCode.CANNOT_CREATE).prints(".* Failed in 2: .*");
      RaftGroups restored = start(servers, "b", true);
      RaftNode users = restored.nodes().get("users");
      assertTrue(await(users.readLocal(KvCommand.CODEC.encode(KvCommand.get("k")))).toString().contains("of users"));
      restored.nodes().values().forEach(node ->
        await(node.request(KvCommand.CODEC.encode(KvCommand.put("k", Buffer.buffer("bad"), KvCommand.ANY)))));
      await(servers.vertx().undeploy(restored.deploymentID()));
      Program.run(restore).ends(ExitCode.CANNOT_CREATE).prints(".* Failed in 2: .*");
    }
  }

  @Test
  @Tag("full")
  void aBackupLacksNoGroupInSilenceAndKeepsNoneThatIsDeleted() throws IOException {
    try (Servers servers = new Servers(temp, "a", "b")) {
      RaftGroups host = start(servers, "a", true);
      String idle = await(servers.vertx().deployVerticle(host.verticle("idle", KeyValueStateMachine.create())));
      until("all groups run", () -> led(host) == 3);
      Path backup = temp.resolve("monday");
      servers.rafty("a", "backup", backup + "/").ends(ExitCode.OK);

      await(servers.vertx().undeploy(idle));
      assertTrue(servers.rafty("a", "backup", backup, "--overwrite").ends(ExitCode.UNAVAILABLE).err()
        .contains("group idle: the group exists, but"));
      assertTrue(Files.exists(backup.resolve("incomplete")));

      await(host.delete("idle"));
      assertTrue(Program.run("backup", backup, "--servers", servers.address("a") + "," + servers.address("b"))
        .ends(ExitCode.UNAVAILABLE).err().contains(servers.address("b") + " does not list its groups"));
      assertTrue(Files.exists(backup.resolve("incomplete")));

      servers.rafty("a", "backup", backup, "--overwrite").ends(ExitCode.OK);
      assertTrue(Files.exists(backup.resolve("idle.backup.old")));
      Program.run("restore", backup, servers.data("b"), "--id", "b", "--address", servers.address("b"))
        .ends(ExitCode.OK).prints("Restored 2 of 2 groups.");
    }
  }
}
