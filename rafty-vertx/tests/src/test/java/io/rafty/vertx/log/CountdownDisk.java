package io.rafty.vertx.log;

import io.rafty.vertx.internal.health.conditions.DiskFullException;
import io.rafty.vertx.testkit.internal.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Fails one later call to a simulated disk, so that a fault can hit any step of an operation, not only the first. */
final class CountdownDisk extends ForwardingDisk {

  enum Fault {
    /**
     * A write stops at the end of a sector, as on a real disk. If it could lack only its last byte, the old byte of a
     * reused file would often differ in one bit, which the log must take for damage.
     */
    FULL,
    /** A sync, a deletion or a renaming fails. */
    IO_ERROR
  }

  private static final int SECTOR_BYTES = 512;

  private final SimDisk disk;
  private Optional<Fault> armed = Optional.empty();
  private Optional<Fault> occurred = Optional.empty();
  private int callsLeft;
  private long percentWritten;
  private int changesAfterFault;
  private int renamings;

  CountdownDisk(SimDisk disk) {
    super(disk);
    this.disk = disk;
  }

  /** Draws a fault, and the call that it hits. Early calls are more likely, because most operations are short. */
  void arm(RandomGenerator random, int mostCalls) {
    armed = Optional.of(Fault.values()[random.nextInt(2)]);
    callsLeft = random.nextInt(1 + random.nextInt(mostCalls));
    percentWritten = random.nextInt(101);
  }

  void disarm() {
    armed = Optional.empty();
  }

  Optional<Fault> occurred() {
    return occurred;
  }

  int changesAfterFault() {
    return changesAfterFault;
  }

  int renamings() {
    return renamings;
  }

  /** True if this failure, or one of its causes, is an injected fault. */
  static boolean isInjected(Throwable failure) {
    return !(failure instanceof AssertionError) && (String.valueOf(failure.getMessage()).contains("(simulated)")
      || failure.getCause() != null && isInjected(failure.getCause()));
  }

  private boolean strikes(Fault fault) {
    changesAfterFault += occurred.isPresent() ? 1 : 0;
    if (!armed.equals(Optional.of(fault)) || callsLeft-- > 0) {
      return false;
    }
    occurred = armed;
    disarm();
    return true;
  }

  private void changeFolder() throws IOException {
    if (strikes(Fault.IO_ERROR)) {
      throw new IOException("Input/output error (simulated)");
    }
  }

  @Override
  public void delete(String name) throws IOException {
    changeFolder();
    super.delete(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    changeFolder();
    renamings++;
    super.rename(from, to);
  }

  @Override
  public void syncFolder() throws IOException {
    changeFolder();
    super.syncFolder();
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new ForwardingFile(disk.open(name)) {
      @Override
      public void write(long position, ByteBuffer from) throws IOException {
        if (strikes(Fault.FULL)) {
          long end = (position + from.remaining() * percentWritten / 100) / SECTOR_BYTES * SECTOR_BYTES;
          super.write(position, from.limit(from.position() + (int) Math.max(0, end - position)));
          throw new DiskFullException("No space left on device (simulated)", null);
        }
        super.write(position, from);
      }

      @Override
      public void force() throws IOException {
        if (strikes(Fault.IO_ERROR)) {
          disk.failNextForce(true);
        }
        super.force();
      }
    };
  }
}
