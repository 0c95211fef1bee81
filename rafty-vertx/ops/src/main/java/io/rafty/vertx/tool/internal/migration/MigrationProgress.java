package io.rafty.vertx.tool.internal.migration;

import java.nio.file.Path;
import java.util.Optional;

/** Receives the progress of a migration. */
public interface MigrationProgress {

  /** Called when a step begins, with the approximate number of bytes that it will read. */
  void begin(String step, long bytes);

  /** The current step has read more bytes. */
  void read(long bytes);

  /**
   * Called once a data folder or a backup is in the current format.
   *
   * @param original where its files of af37554 are kept; empty if there was nothing to migrate
   */
  void done(Path place, Optional<Path> original);
}
