package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.mutation.Mutation.plant;

import java.util.List;

/** Faults of the disk, and planted bugs in how it is used. */
final class StorageMutations {

  private static final UnitTestTrial ERASURE = new UnitTestTrial("scenario/snapshots/ErasureTest",
    "anIdleClusterErasesInTimeAndBecomesIdleAgain", "deleted data is erased", List.of("SERVICE"));
  private static final UnitTestTrial RELEASE = new UnitTestTrial("release/ReleasedDataTest", "theLastReleaseOpensWhole",
    "released data opens", List.of("21e07575", "transactions"));

  private StorageMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      plant("An fsync that does nothing", "Figure 2", () -> new DiskPlant(DiskPlant.Lie.NO_SYNC), "durability"),
      plant("A failed fsync is retried and believed", "fsyncgate", () -> new DiskPlant(DiskPlant.Lie.RETRY),
        "durability"),
      plant("Term and vote are not persistent", "Rafty 2", LogPlants::forgetsHardState, "durability"),
      plant("The vote is not persistent", "Rafty 2", LogPlants::forgetsVote, "durability"),
      plant("The log says durable when it has begun to write", "Figure 2", LogPlants::saysDurableEarly, "durability"),
      edit("A new file is not synced into its folder", "Figure 2", "storage/segments/Segment",
        "    file.force();\n    disk.syncFolder();\n", "    file.force();\n", "durability"),
      edit("A file is used again while it still has what is needed", "Found here", "storage/segments/Storage",
        "segments.firstEntry().getValue().last() <= index) {", "segments.firstEntry().getValue().first() <= index) {",
        "durability", "fail stop"),
      edit("The hard state is not synced", "Figure 2", "storage/segments/HardStateFile",
        "    disk.forceBoth(file, copy);\n    newest = record;", "    newest = record;", "durability"),
      edit("Checksums of entries are not compared", "Figure 2", "storage/segments/SegmentReader",
        "    return load(offset, size) && crc == crc(offset, size);", "    return load(offset, size) && crc != 0;",
        "state machine safety", "durability", "fail stop"),
      ERASURE.catches("An erasure keeps old files of the log for reuse", "storage/segments/Storage",
        "reusesFiles = false;", "if (reusesFiles) { return List.of(); }"),
      RELEASE.catches("The file of the hard state gets another layout", "storage/segments/HardStateFile",
        "SIZE = SLOT + StateRecord.SIZE;", "SIZE = SLOT + 2 * StateRecord.SIZE;"),
      edit("A flipped bit in the last write is taken for a torn write", "Review", "storage/segments/Recovery",
        "&& scan.follows(frame)) {\n        throw", "&& end < 0) {\n        throw", "durability"),
      edit("Only one file has the hard state", "Review", "storage/segments/HardStateFile",
        "    copy.write(record.number() % 2 * SLOT, ByteBuffer.wrap(bytes));\n", "", "durability"));
  }
}
