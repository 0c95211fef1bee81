package io.rafty.vertx.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Counts the operations on a disk, and can make syncs fail. */
final class CountingDisk extends ForwardingDisk {

  volatile long bytesRead;
  volatile int writes;
  volatile int forces;
  volatile int opened;
  volatile int closed;
  volatile boolean forcesFail;
  volatile boolean memoryIsUsedUp;

  CountingDisk(Disk disk) {
    super(disk);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    opened++;
    return new CountingFile(super.open(name));
  }

  // Only the disk's thread writes the counters; the test reads them afterwards.
  private final class CountingFile extends ForwardingDisk.ForwardingFile {

    CountingFile(DiskFile file) {
      super(file);
    }

    @Override
    public void read(long position, ByteBuffer into) throws IOException {
      int before = into.position();
      super.read(position, into);
      bytesRead += into.position() - before;
    }

    @Override
    public void write(long position, ByteBuffer from) throws IOException {
      writes++;
      super.write(position, from);
    }

    @Override
    public void force() throws IOException {
      forces++;
      if (memoryIsUsedUp) {
        throw new OutOfMemoryError("simulated");
      }
      if (forcesFail) {
        throw new IOException("Input/output error");
      }
      super.force();
    }

    @Override
    public void close() throws IOException {
      closed++;
      super.close();
    }
  }
}
