package io.rafty.vertx.internal.storage.verify;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.internal.storage.FileReport;
import io.rafty.vertx.internal.storage.Finding;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.List;
import java.util.Optional;

/**
 * What a data folder contains, and what is wrong with it. For a damaged log, the report lists what can still be read.
 *
 * @param hardState          the term and the vote, {@link HardState#EMPTY} if there is no readable hard state
 * @param baseIndex          the entry after which the log begins
 * @param lastIndex          the last entry of the log, or of the snapshot if that is newer
 * @param lastTerm           the term of that entry
 * @param configuration      the members in force, {@link Configuration#NONE} if there are none
 * @param configurationIndex the entry with this configuration
 * @param snapshot           the newest snapshot, if there is one and it can be read
 * @param files              the files in the order of their names, those of the log before the snapshots
 * @param findings           the findings in the order of their places
 */
public record FolderReport(HardState hardState, long baseIndex, long lastIndex, long lastTerm,
                           Configuration configuration, long configurationIndex, Optional<SnapshotMeta> snapshot,
                           List<FileReport> files, List<Finding> findings) {

  /** Copies the lists. */
  public FolderReport {
    files = List.copyOf(files);
    findings = List.copyOf(findings);
  }

  /** The highest severity of all findings; {@link Finding.Severity#NOTE} if there are none. */
  public Finding.Severity worst() {
    return findings.stream().map(Finding::severity).max(Finding.Severity::compareTo).orElse(Finding.Severity.NOTE);
  }
}
