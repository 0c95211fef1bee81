package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.spi.Peer;
import java.util.random.RandomGenerator;

/** How the processes of one {@link SimServer} reach other servers. */
sealed interface Transport permits MessageTransport, HttpTransport {

  /** Starts a process. */
  SimEnv start(RandomGenerator random, SimClock clock, Runnable afterTask);

  /** Lets other servers reach the node of that process. */
  void serve(RaftNode node);

  Peer connect(String address);

  /** The process has ended, and its kernel closes its connections. */
  void killed();

  /** The process has ended, and nobody is told. */
  void poweredOff();

  /** Breaks the connections to another server, which notices it. */
  void disconnectFrom(SimServer other);
}
