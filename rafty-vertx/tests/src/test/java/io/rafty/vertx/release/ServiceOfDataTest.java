package io.rafty.vertx.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.internal.spi.WrongStateMachineKindException;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.log.FolderDisk;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the data that {@code Service.of} has written, up to release f0f00534. Its log has commands that only the old
 * handlers can apply, so a data folder is refused, and a backup is converted.
 */
@Tag("full")
class ServiceOfDataTest {

  @TempDir
  private Path folder;

  static List<String> releases() {
    return List.of("fdcaaf62", "4a9f3a35", "080440d2", "c534df7c", "f0f00534");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aBackupIsConvertedAndAdmitsMembers(String release) throws IOException {
    Fixtures.unpack(release, "service-backup", folder);
    assertConverts(folder.resolve("service.backup"), folder.resolve("data"),
      Fixtures.contents(release, "service-backup"));
  }

  @Test
  @ExpectSevere("Run an earlier release first")
  void aBackupThatIsTooOldForTheCodeIsNotConverted() throws IOException {
    Fixtures.unpack("f0f00534", "service-backup", folder);
    Path data = folder.resolve("data");
    ReleasedDataTest.restore(folder.resolve("service.backup"), data);
    try (StoredCluster cluster = new StoredCluster(
      options -> RaftVerticle.create(options, Lending.SERVICE.requiresVersion(9).newMachine()), data,
      JsonArray.of(1, 2, 3))) {
      String message = assertThrows(RuntimeException.class, cluster::startNextServer).getMessage();
      assertTrue(message.contains("Run an earlier release first"), message);
    }
    try (StoredCluster cluster = new StoredCluster("transactions-backup", data, JsonArray.of(1, 2, 3))) {
      cluster.start();
      new StoredLoans(cluster, Fixtures.contents("f0f00534", "service-backup")).assertWhole();
    }
  }

  /** Server 3 has no snapshot. The other servers have one, and server 4 is a read replica. */
  @ParameterizedTest
  @MethodSource("releases")
  @ExpectSevere(WrongStateMachineKindException.MIGRATION)
  void eachDataFolderIsRefusedUnchanged(String release) throws IOException {
    Fixtures.unpack(release, "service", folder);
    Path data = folder.resolve("service");
    Map<String, String> before = filesIn(data);
    assertRefused(data, Fixtures.contents(release, "service").getJsonArray("ports"));
    assertEquals(before, filesIn(data), "the refused folders");
  }

  /** Restores a backup for server 1, which two empty servers then join. The data must also survive a restart. */
  static void assertConverts(Path backup, Path data, JsonObject contents) throws IOException {
    ReleasedDataTest.restore(backup, data);
    for (int start = 0; start < ReleasedDataTest.STARTS; start++) {
      try (StoredCluster cluster = new StoredCluster("transactions-backup", data, JsonArray.of(1, 2, 3))) {
        cluster.start();
        StoredLoans loans = new StoredLoans(cluster, contents);
        loans.assertWhole();
        loans.addALoan();
      }
    }
  }

  /** Starts each server with {@code Service.create}. */
  static void assertRefused(Path data, JsonArray ports) throws IOException {
    try (StoredCluster cluster = new StoredCluster("transactions", data, ports)) {
      for (int server = 0; server < ports.size(); server++) {
        int refused = server;
        String message = assertThrows(RuntimeException.class, () -> cluster.startServer(refused),
          "the start of server " + (server + 1)).getMessage();
        assertTrue(message.contains(WrongStateMachineKindException.MIGRATION), message);
      }
    }
  }

  /**
   * Returns the size and the checksum of each file, by its path. For the hard state, it returns the content instead,
   * because opening a log after a crash records in that file how far the entries are durable.
   */
  private static Map<String, String> filesIn(Path data) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(data)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        boolean isHardState = file.getFileName().toString().startsWith("hard-state");
        files.put(data.relativize(file).toString(), isHardState ? hardStateIn(file.getParent()) : checksumOf(file));
      }
    }
    return files;
  }

  private static String hardStateIn(Path folder) throws IOException {
    return Verifier.verify(FolderDisk.readOnly(folder, read -> { }), Optional.empty(), "").hardState().toString();
  }

  private static String checksumOf(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return bytes.length + " bytes, CRC " + crc.getValue();
  }
}
