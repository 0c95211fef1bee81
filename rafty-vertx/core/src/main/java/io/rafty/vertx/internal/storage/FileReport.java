package io.rafty.vertx.internal.storage;

/**
 * Describes one file of a data folder.
 *
 * @param name       the name of the file in its folder
 * @param kind       what the file is, in words
 * @param bytes      the size of the file
 * @param entries    how many intact entries of the log the file has; 0 for a file without entries
 * @param firstIndex the first of these entries; for a snapshot, the last entry that it covers
 * @param lastIndex  the last of these entries; for a snapshot, the same as {@code firstIndex}
 * @param firstTerm  the term of the first entry
 * @param lastTerm   the term of the last entry
 */
public record FileReport(String name, String kind, long bytes, long entries, long firstIndex, long lastIndex,
                         long firstTerm, long lastTerm) {

  public static FileReport plain(String name, String kind, long bytes) {
    return new FileReport(name, kind, bytes, 0, 0, 0, 0, 0);
  }
}
