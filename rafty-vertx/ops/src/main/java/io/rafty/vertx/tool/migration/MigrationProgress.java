package io.rafty.vertx.tool.migration;

import java.nio.file.Path;
import java.util.Optional;

/** Receives the progress of a migration. */
public interface MigrationProgress {

  /** A step begins that reads about so many bytes. */
  void begin(String step, long bytes);

  /** The current step has read more bytes. */
  void read(long bytes);

  /**
   * A data folder or a backup is in today's format.
   *
   * @param original where its files of af37554 are kept; empty if there was nothing to migrate
   */
  void done(Path place, Optional<Path> original);
}
