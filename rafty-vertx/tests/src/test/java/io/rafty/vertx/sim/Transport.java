package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimEnv;
import java.util.random.RandomGenerator;

/** How the processes of one {@link SimServer} reach other servers. */
sealed interface Transport permits MessageTransport, HttpTransport {

  /** Starts a process. */
  SimEnv start(RandomGenerator random, SimClock clock, Runnable afterTask);

  /** Lets other servers reach the node of that process. */
  void serve(RaftNode node);

  Peer connect(String address);

  /** Called when the process has been killed, so its kernel closes its connections. */
  void killed();

  /** Called when the machine has lost power, so no other server is notified. */
  void poweredOff();

  /** Breaks the connections to another server. That server notices the break. */
  void disconnectFrom(SimServer other);
}
