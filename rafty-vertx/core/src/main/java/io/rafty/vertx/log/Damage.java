package io.rafty.vertx.log;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.UnknownFormatException;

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
      + ". Move the file aside and, " + Finding.REPLACE_GROUP, file, 0, what);
  }

  static CorruptLogException ofJournal(Disk journal, CorruptLogException found) {
    return new CorruptLogException("The journal in " + journal.describe() + " is damaged: file " + found.file()
      + ", offset " + found.offset() + ": " + found.what() + ". Groups that need it do not start; the others run"
      + " without it. For each group that does not start, " + Finding.REPLACE_GROUP + ". Then stop the server and"
      + " move the journal's files aside, except *.parked", found.file(), found.offset(), found.what());
  }

  static LogUnavailableException withoutJournal(Disk disk) {
    return new LogUnavailableException("The log in " + disk.describe() + " is incomplete: " + Finding.NO_JOURNAL
      + ". To go on, " + Finding.BRING_JOURNAL);
  }

  private static CorruptLogException damaged(String kind, Disk disk, String file, long offset, String what) {
    return new CorruptLogException(kind + disk.describe() + " is damaged: file " + file + ", offset " + offset
      + ": " + what + ". Nothing was changed. Do not repair it by hand: " + Finding.REJOIN, file, offset, what);
  }

  /** A right checksum proves that a file is as it was written, so what cannot be read in it is no damage. */
  static UnknownFormatException unrecognized(String file, RuntimeException why) {
    return new UnknownFormatException(file + " is intact, but this version of rafty-vertx does not recognize its"
      + " content (" + why + "). Keep it as it is, and use the version that wrote it");
  }
}
