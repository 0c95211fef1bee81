package io.rafty.vertx.log;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;

/** Builds the messages about damage: what is damaged, where, and what to do. */
final class Damage {

  private Damage() {
  }

  static CorruptLogException at(Disk disk, String file, long offset, String what) {
    return damaged("The log in ", disk, file, offset, what);
  }

  static CorruptLogException ofSnapshot(Disk disk, String file, long offset, String what) {
    return damaged("The newest snapshot in ", disk, file, offset, what);
  }

  static CorruptLogException ofParked(Disk journal, String file) {
    String what = "the checksum of the parked entries is wrong";
    return new CorruptLogException("The file " + file + " in " + journal.describe() + " is damaged: " + what
      + ". Remove this server from that group, empty the group's folder and let the server join again", file, 0, what);
  }

  static CorruptLogException ofJournal(Disk journal, CorruptLogException found) {
    return new CorruptLogException("The journal in " + journal.describe() + " is damaged: file " + found.file()
      + ", offset " + found.offset() + ": " + found.what() + ". Groups that need it do not start; the others run"
      + " without it. For each group that does not start, " + Finding.REPLACE_GROUP + ". Then stop the server and"
      + " delete the journal's files, except *.parked", found.file(), found.offset(), found.what());
  }

  static LogUnavailableException withoutJournal(Disk disk) {
    return new LogUnavailableException("The log in " + disk.describe() + " is incomplete: " + Finding.NO_JOURNAL
      + ". To go on, " + Finding.BRING_JOURNAL);
  }

  private static CorruptLogException damaged(String kind, Disk disk, String file, long offset, String what) {
    return new CorruptLogException(kind + disk.describe() + " is damaged: file " + file + ", offset " + offset
      + ": " + what + ". Nothing was changed. Do not repair it by hand: remove this server from the cluster, empty the"
      + " folder and let the server join again", file, offset, what);
  }
}
