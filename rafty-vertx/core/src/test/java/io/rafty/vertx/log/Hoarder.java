package io.rafty.vertx.log;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A process that writes a log while something else in it holds all file descriptors, or all memory for buffers, and
 * releases them later.
 */
final class Hoarder {

  private static final int ENTRIES = 40;
  /** Twice as much as the process may use outside the heap. */
  private static final int LARGE = 2 << 20;

  private Hoarder() {
  }

  public static void main(String[] args) {
    try {
      write(args[0], args[1].equals("files"));
      System.exit(0);
    } catch (Throwable e) {
      System.out.println(e);
      System.exit(1);
    }
  }

  private static void write(String folder, boolean files) {
    Vertx vertx = Vertx.vertx();
    FileLog log = FileLog.create(vertx, folder, 4096);
    await(log.open());
    HardState state = new HardState(new ServerId("a", 1), "c", 5, new ServerId("b", 1));
    await(log.append(state, List.of(entry(1))));
    List<Object> taken = new ArrayList<>();
    try {
      while (true) {
        taken.add(files ? DatagramChannel.open() : ByteBuffer.allocateDirect(1 << 10));
      }
    } catch (IOException | OutOfMemoryError e) {
      System.out.println("nothing left");
    }
    vertx.setTimer(1_000, later -> {
      taken.forEach(Hoarder::close);
      taken.clear();
    });
    for (int index = 2; index <= ENTRIES; index++) {
      await(log.append(state, List.of(entry(index))));
    }
    if (await(log.read(2, 1, LARGE)).get(0).data().length() == LARGE) {
      System.out.println("written");
    }
    await(log.close());
  }

  private static void close(Object one) {
    try {
      if (one instanceof DatagramChannel file) {
        file.close();
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Two entries fill a file, except entry 2. */
  private static LogEntry entry(long index) {
    return new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer(new byte[index == 2 ? LARGE : 1900]));
  }
}
