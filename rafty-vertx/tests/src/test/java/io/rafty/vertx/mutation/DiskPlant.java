package io.rafty.vertx.mutation;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.ForwardingDisk;
import io.rafty.vertx.sim.Plant;
import java.io.IOException;

/** Disks whose fsync lies. */
final class DiskPlant implements Plant {

  /** The kinds of lies. */
  enum Lie {

    /** The fsync does nothing. */
    NO_SYNC,

    /** A failed fsync is retried, and the operating system says that there is nothing left to write. */
    RETRY
  }

  private final Lie lie;

  DiskPlant(Lie lie) {
    this.lie = lie;
  }

  @Override
  public Disk disk(String server, Disk disk) {
    return new ForwardingDisk(disk) {
      @Override
      public DiskFile open(String name) throws IOException {
        return new LyingFile(disk.open(name));
      }
    };
  }

  private final class LyingFile extends ForwardingDisk.ForwardingFile {

    LyingFile(Disk.DiskFile file) {
      super(file);
    }

    @Override
    public void force() throws IOException {
      if (lie == Lie.RETRY) {
        try {
          super.force();
        } catch (IOException e) {
          super.force();
        }
      }
    }
  }
}
