package io.rafty.vertx.scenario.repair;

import io.rafty.vertx.testkit.internal.SimDisk;
import java.util.List;
import java.util.random.RandomGenerator;

/** Damages files at random, without regard to their formats. */
final class Rot {

  private Rot() {
  }

  /**
   * Damages a random file that is not set aside: deletes, truncates or overwrites the file, or flips one bit. Returns a
   * description of the damage.
   */
  static String anyFile(SimDisk disk, RandomGenerator random) {
    List<String> names = disk.list().stream()
      .filter(name -> disk.durableLength(name) > 0 && !name.endsWith(".part") && !name.contains("/")).toList();
    if (names.isEmpty()) {
      return "nothing";
    }
    String name = names.get(random.nextInt(names.size()));
    int length = disk.durableLength(name);
    // a large file is mostly zeros, so often pick an offset near its start
    int offset = random.nextInt(random.nextBoolean() ? length : Math.min(length, 2_000));
    int kind = random.nextInt(5);
    switch (kind) {
      case 0 -> disk.lose(name);
      case 1 -> disk.cut(name, offset);
      case 2 -> disk.destroy(name, offset, 1 + random.nextInt(random.nextBoolean() ? 2_000 : length));
      default -> disk.flipBit(name, offset, random.nextInt(8));
    }
    return name + List.of(" is gone", " is cut", " is overwritten", " has a flipped bit").get(Math.min(kind, 3))
      + " at " + offset;
  }
}
