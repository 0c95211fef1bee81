package io.rafty.vertx;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Free ports for servers that restart. No other process can take one in between: they are below the range that systems
 * use for outgoing connections, and in a block whose first port this process keeps open, so that another run on the
 * same machine picks another block.
 */
public final class FreePorts {

  private static final int FIRST = 20_000;
  private static final int BLOCK = 100;
  private static final int BLOCKS = 120;
  private static final ServerSocket GUARD = guard();

  private static int taken;

  private FreePorts() {
  }

  /** Returns {@code count} free ports, in a row unless other programs use some of them. */
  public static List<Integer> take(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    for (int tried = 1; tried < BLOCK && ports.size() < count; tried++) {
      int port = GUARD.getLocalPort() + 1 + taken++ % (BLOCK - 1);
      try (ServerSocket free = bind(port)) {
        ports.add(free.getLocalPort());
      } catch (BindException inUse) {
        continue;
      }
    }
    if (ports.size() < count) {
      throw new IOException("only " + ports.size() + " of " + count + " ports are free after "
        + GUARD.getLocalPort());
    }
    return List.copyOf(ports);
  }

  /** All but the last digit of {@code count} free ports that end in 1, 2 and so on. */
  public static String prefix(int count) throws IOException {
    List<Integer> ports = new ArrayList<>(take(count));
    while (ports.get(0) % 10 != 1 || ports.get(count - 1) != ports.get(0) + count - 1) {
      ports.remove(0);
      ports.addAll(take(1));
    }
    return String.valueOf(ports.get(0) / 10);
  }

  private static ServerSocket guard() {
    for (int block = 0; block < BLOCKS; block++) {
      try {
        return bind(FIRST + BLOCK * block);
      } catch (IOException inUse) {
        continue;
      }
    }
    throw new IllegalStateException("other programs have the first port of each hundred from " + FIRST + " on");
  }

  private static ServerSocket bind(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"));
  }
}
