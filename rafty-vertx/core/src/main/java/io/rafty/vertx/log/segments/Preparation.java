package io.rafty.vertx.log.segments;

import io.rafty.vertx.log.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes the header of the next segment durable in a spare file, while another thread appends to the log. The log never
 * depends on it: if the preparation comes too late or fails, the append that needs the segment does the work.
 *
 * <p>The file belongs to the preparation until {@link #stop} returns, and the preparation never touches it afterwards.
 */
public final class Preparation {

  private enum Outcome {
    CANCELLED, DONE, FAILED
  }

  private final Disk disk;
  /** Empty if a new file must be created. */
  private final Optional<SpareFile> existing;
  private final SpareFile prepared;
  private final int segmentBytes;
  /** Set by whichever comes first, {@link #run} or {@link #stop}. That call then completes the outcome. */
  private final AtomicBoolean claimed = new AtomicBoolean();
  private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

  Preparation(Disk disk, Optional<SpareFile> existing, long first, int segmentBytes) {
    this.disk = disk;
    this.existing = existing;
    this.prepared = new SpareFile(existing.map(SpareFile::name).orElse(SpareFile.NEW_NAME), first);
    this.segmentBytes = segmentBytes;
  }

  /** The index with which the next segment is planned to begin. */
  long first() {
    return prepared.preparedFor();
  }

  /**
   * Prepares the file, unless the preparation was stopped. Blocks, and may be called from any thread. A failure leaves
   * no doubt about what is durable, since the file has nothing that the log needs and is not used again.
   */
  public void run() throws IOException {
    if (!claimed.compareAndSet(false, true)) {
      return;
    }
    try {
      writeHeader();
      outcome.complete(Outcome.DONE);
    } catch (IOException e) {
      // If the disk is full, the current segment needs the space.
      disk.delete(prepared.name());
      throw e;
    } finally {
      // This has no effect after a success.
      outcome.complete(Outcome.FAILED);
    }
  }

  private void writeHeader() throws IOException {
    try (Disk.DiskFile file = disk.open(prepared.name())) {
      file.write(0, SegmentHeader.encode(first(), prepared.rest()));
      if (existing.isEmpty()) {
        Segment.writeFirstZeros(file, segmentBytes);
      }
      file.force();
    }
  }

  /** Waits if the preparation is running, and cancels it if it has not begun. Does not touch any file. */
  void stop() {
    if (claimed.compareAndSet(false, true)) {
      outcome.complete(Outcome.CANCELLED);
    }
    outcome.join();
  }

  /** Stops the preparation, and returns its file if there is a usable file. */
  Optional<SpareFile> takeFile() throws IOException {
    stop();
    return switch (outcome.join()) {
      case DONE -> Optional.of(prepared);
      case CANCELLED -> existing;
      case FAILED -> {
        Storage.remove(disk, List.of(prepared.name()));
        yield Optional.empty();
      }
    };
  }
}
