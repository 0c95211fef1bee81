package io.rafty.vertx.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.Golden;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.internal.MarkerFile;
import io.rafty.vertx.cluster.internal.group.MarkerHistory;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Cause;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Marker;
import io.rafty.vertx.cluster.internal.group.SavedMarkers;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.Leftovers;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the format of the file with the saved markers, and what a crash or damage does to that file. */
@Simulated
class MarkerFileTest {

  private static final Marker FIRST = new Marker(7, Cause.MOVE, 3, 6, 17, -5);
  private static final SavedMarkers OLD =
    new SavedMarkers("a.2", "id.origin.17", new MarkerHistory(4, 9, 3, List.of(FIRST)));
  private static final SavedMarkers NEW = new SavedMarkers("a.2", "id.origin.17",
    new MarkerHistory(4, 12, 4, List.of(FIRST, new Marker(11, Cause.ELECTION, 4, 10, 18, 6))));
  private static final int CRASHES = 100;

  @TempDir
  private Path folder;

  private MarkerFile file() {
    return new MarkerFile(FolderDisk.of(folder));
  }

  private Path path() {
    return folder.resolve("rafty-markers");
  }

  private byte[] bytesOf(SavedMarkers markers) throws IOException {
    file().write(markers);
    return Files.readAllBytes(path());
  }

  private void assertRejected(byte[] content, String why) throws IOException {
    Files.write(path(), content);
    assertEquals(folder + "/rafty-markers " + why, assertThrows(IOException.class, file()::read).getMessage());
  }

  @Test
  void theFileKeepsItsFormat() throws IOException {
    try (Golden golden = Golden.open("cluster-markers-1.txt")) {
      Files.write(path(), golden.check("rafty-markers", Buffer.buffer(bytesOf(NEW))).getBytes());
    }

    assertEquals(Optional.of(NEW), file().read());
  }

  @Test
  void theRemainsOfAnInterruptedWriteAreIgnoredAndOverwritten() throws IOException {
    Files.write(folder.resolve("rafty-markers.part"), new byte[10_000]);
    assertEquals(Optional.empty(), file().read());

    file().write(OLD);

    assertEquals(Optional.of(OLD), file().read());
  }

  @Test
  void everyTruncationAndEveryChangedByteIsNoticed() throws IOException {
    byte[] intact = bytesOf(OLD);

    for (int at = 0; at < intact.length; at++) {
      byte[] changed = intact.clone();
      changed[at] ^= 1;
      assertRejected(changed, "is damaged");
      assertRejected(Arrays.copyOf(intact, at), "is damaged");
    }
  }

  @Test
  void anUnknownVersionIsRejected() throws IOException {
    Buffer later = Buffer.buffer(bytesOf(OLD)).setByte(Integer.BYTES, (byte) 2);
    CRC32C crc = new CRC32C();
    crc.update(later.getBytes(Integer.BYTES, later.length()));

    assertRejected(later.setInt(0, (int) crc.getValue()).getBytes(), "has the unknown version 2");
  }

  @Test
  void aPowerFailureLeavesTheLastCompletedWriteOrTheNextOne() throws IOException {
    Set<Optional<SavedMarkers>> outcomes = new HashSet<>();

    for (int seed = 0; seed < CRASHES; seed++) {
      World world = new World(seed);
      SimDisk disk = new SimDisk(world.split(), world).latency(() -> 1);
      submitWrite(disk, OLD);
      while (disk.busy()) {
        world.step(Long.MAX_VALUE);
      }
      Leftovers.put(disk, "rafty-markers.part", world.split("leftover"));
      submitWrite(disk, NEW);
      outcomes.add(new MarkerFile(disk.crash()).read());
    }

    assertEquals(Set.of(Optional.of(OLD), Optional.of(NEW)), outcomes);
  }

  private static void submitWrite(SimDisk disk, SavedMarkers markers) {
    disk.submit(() -> {
      new MarkerFile(disk).write(markers);
      return markers;
    });
  }
}
