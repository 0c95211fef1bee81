package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.log.Disk;

/** Builds the message about a damaged file, which release af37554 would refuse too. */
final class LegacyDamageMessage {

  private LegacyDamageMessage() {
  }

  static CorruptLogException at(Disk disk, String file, long offset, String what) {
    return new CorruptLogException("the file " + file + " in " + disk.describe() + " is damaged at offset " + offset
      + ": " + what + ". It was not migrated. If it is a backup, use another one. If not, migrate and start the other"
      + " servers; only if 'rafty status' then shows that they have a leader, move the folder with this log aside (of"
      + " several groups only this one), and let its server join them", file, offset, what);
  }
}
