package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.internal.storage.SnapshotLogCheck;
import io.rafty.vertx.log.Disk;

/** Builds the messages about damage: what is damaged, where, and what to do. */
public final class Damage {

  public static final String NOTHING = "nothing that was durable";
  public static final String NEXT_START = "nothing: the next start repairs it";
  public static final String NO_JOURNAL = "its newest entries are in the journal of a server with groups, and that"
    + " journal is missing, or does not match this log";
  public static final String REJOIN = SnapshotLogCheck.REJOIN;
  public static final String BRING_JOURNAL = "deploy the group in a RaftGroups whose folder 'journal' was written"
    + " together with this folder. If that is lost, " + REJOIN;
  public static final String REPLACE = "leave the file as it is, and " + REJOIN;

  private static final String DROP = ". If no such server exists, and only the last write is damaged, 'rafty recover"
    + " --drop-damaged-write' continues without it";

  private Damage() {
  }

  /** The further advice for damage that may be in the last write of the log. Empty for the hard state. */
  public static String drop(String file) {
    return HardStateFile.NAMES.contains(file) ? "" : DROP;
  }

  public static CorruptLogException at(Disk disk, String file, long offset, String what) {
    return damaged("The log in ", disk, file, offset, what, REJOIN + drop(file));
  }

  public static CorruptLogException ofSnapshot(Disk disk, String file, long offset, String what) {
    return damaged("The newest snapshot in ", disk, file, offset, what, REJOIN);
  }

  public static CorruptLogException ofParked(Disk journal, String file) {
    String what = "the checksum of the parked entries is wrong";
    return new CorruptLogException("The file " + file + " in " + journal.describe() + " is damaged: " + what
      + ". To continue, " + REJOIN, file, 0, what);
  }

  public static CorruptLogException ofJournal(Disk journal, CorruptLogException found) {
    return new CorruptLogException("The journal in " + journal.describe() + " is damaged: file " + found.file()
      + ", offset " + found.offset() + ": " + found.what() + ". Groups that need it do not start with their data;"
      + " the others run without it. To continue, " + REJOIN + drop(found.file()), found.file(), found.offset(),
      found.what());
  }

  public static LogUnavailableException withoutJournal(Disk disk) {
    return new LogUnavailableException("The log in " + disk.describe() + " is incomplete: " + NO_JOURNAL
      + ". To continue, " + BRING_JOURNAL, new CorruptLogException("the journal is missing"));
  }

  private static CorruptLogException damaged(String kind, Disk disk, String file, long offset, String what,
                                             String advice) {
    return new CorruptLogException(kind + disk.describe() + " is damaged: file " + file + ", offset " + offset
      + ": " + what + ". Nothing was changed. Do not edit the file: " + advice, file, offset, what);
  }

  /** A right checksum proves that a file is as it was written, so what cannot be read in it is no damage. */
  public static UnknownFormatException unrecognized(String file, RuntimeException why) {
    return new UnknownFormatException(file + " is intact, but this version of rafty-vertx does not recognize its"
      + " content (" + why + "). Keep it as it is, and use the version that wrote it");
  }
}
