package io.rafty.vertx.internal.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Asks the operating system whether a port is free. The call blocks. */
public final class PortProbe {

  private PortProbe() {
  }

  /** Throws if a server could not listen there. The socket never listens, so it takes no connections. */
  public static void bind(InetSocketAddress address) throws IOException {
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(address);
    }
  }
}
