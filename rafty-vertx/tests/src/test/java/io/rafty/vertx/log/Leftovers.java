package io.rafty.vertx.log;

import io.rafty.vertx.sim.VirtualTime;
import io.rafty.vertx.testkit.internal.SimDisk;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The temporary files that an interrupted attempt leaves behind. The next attempt may write less, more or other bytes
 * than such a file holds. Random histories seldom get there by themselves, since that takes two crashes in a row.
 */
public final class Leftovers {

  private Leftovers() {
  }

  /** Random bytes, whose number is spread over all orders of magnitude up to 256 KiB. */
  public static byte[] content(RandomGenerator random) {
    byte[] bytes = new byte[random.nextInt(1 << random.nextInt(19))];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Puts a durable leftover on a disk that has no work in flight, instead of any file of that name. */
  public static void put(SimDisk disk, String name, RandomGenerator random) {
    disk.copy(diskWith(name, content(random)));
  }

  /** A disk with a single file. */
  public static SimDisk diskWith(String name, byte[] content) {
    VirtualTime time = new VirtualTime();
    SimDisk disk = new SimDisk(new SplittableRandom(0), time);
    disk.submit(() -> {
      try (Disk.DiskFile file = disk.open(name)) {
        file.write(0, ByteBuffer.wrap(content));
        file.force();
      }
      disk.syncFolder();
      return name;
    });
    time.step();
    return disk;
  }
}
