package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rafty.vertx.tool.internal.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The offline commands on new volumes, and under sudo. */
class VolumesTest {

  @TempDir
  private static Path old;

  @TempDir
  private Path volume;

  @BeforeAll
  static void backUp() throws IOException {
    try (Servers servers = new Servers(old, "a")) {
      servers.startTogether("a");
      servers.put("a", 3);
      Program.run("backup", servers.address("a"), old.resolve("backup")).ends(ExitCode.OK);
    }
  }

  private static Program restore(Path folder) {
    return Program.run("restore", old.resolve("backup"), folder, "--id", "a", "--address", "127.0.0.1:1");
  }

  private UserPrincipal serviceUser() throws IOException {
    assumeTrue(Files.getOwner(volume).getName().equals("root"), "only root can give files away");
    return volume.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("10001");
  }

  private List<Path> notOf(UserPrincipal user) throws IOException {
    try (Stream<Path> files = Files.walk(volume)) {
      List<Path> all = new ArrayList<>();
      for (Path file : files.sorted().toList()) {
        if (!Files.getOwner(file).equals(user)) {
          all.add(file);
        }
      }
      return all;
    }
  }

  @Test
  void newVolumesForTheLogAndForTheSnapshotsAreEmpty() throws IOException {
    Files.createDirectories(volume.resolve("lost+found"));
    Files.createDirectories(volume.resolve("snapshots/lost+found"));
    restore(volume).ends(ExitCode.OK);
    Program.run("verify", volume).ends(ExitCode.OK);
  }

  @Test
  void oldDataMayStayOnTheVolumeInASubfolder() throws IOException {
    Path kept = Files.writeString(Files.createDirectory(volume.resolve("aside-monday")).resolve("hard-state"), "old");
    restore(volume).ends(ExitCode.OK);
    Program.run("verify", volume).ends(ExitCode.OK);
    assertEquals("old", Files.readString(kept));
  }

  @Test
  void aRestoreNamesUnexpectedContentOfTheVolume() throws IOException {
    Files.createDirectories(volume.resolve("snapshots/mine"));
    restore(volume).fails(ExitCode.CANNOT_CREATE, "snapshots is not empty: it has mine");
  }

  @Test
  void whatRootRestoresBelongsToTheOwnerOfTheVolume() throws IOException {
    UserPrincipal service = serviceUser();
    Files.setOwner(volume, service);
    restore(volume.resolve("groups/orders")).ends(ExitCode.OK).prints("The files belong to user 10001\\..*");
    assertEquals(List.of(), notOf(service));
  }

  @Test
  void whatRootRecoversBelongsToTheServerAlthoughTheVolumeDoesNot() throws IOException {
    UserPrincipal service = serviceUser();
    try (Servers servers = new Servers(volume, "a", "b")) {
      servers.startTogether("a", "b");
      servers.put("a", 3);
      servers.rafty("a", "snapshot").ends(ExitCode.OK);
      servers.stopAll();
      Path data = servers.data("a");
      for (Path file : notOf(service)) {
        Files.setOwner(file, file.equals(data) ? Files.getOwner(data) : service);
      }
      Path notes = Files.createFile(data.resolve("notes.log"));
      String name = Program.run("recover", data, "--dry-run", "--offline").out().strip();
      Program.run("recover", data, "--offline", "--survivors", name, "--accept-data-loss", "--reason", "drill")
        .ends(ExitCode.OK);
      assertEquals(List.of(data, notes), notOf(service));
    }
  }
}
