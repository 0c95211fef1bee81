package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A whole cluster of any contender in this process, with a leader that has answered a command. */
public final class Cluster implements AutoCloseable {

  private static final int PATIENCE_SECONDS = 60;
  private static final int TRY_SECONDS = 5;
  private static final long POLL_MILLIS = 5;

  private final Contender contender;
  private final List<Contender.Server> servers = new ArrayList<>();
  private Contender.Server leader;

  private Cluster(Contender contender) {
    this.contender = contender;
  }

  public static Cluster start(String contender, Setup setup) throws Exception {
    if (!Contender.has(contender, setup.network(), setup.durable())) {
      throw new IllegalArgumentException(contender + " runs only over its network, with a log in files; choose"
        + " transport=http and log=file");
    }
    Cluster cluster = new Cluster(Contender.named(contender));
    try {
      for (int i = 0; i < setup.nodes(); i++) {
        cluster.servers.add(cluster.contender.start(i, setup));
      }
      cluster.leader = cluster.findLeader();
      return cluster;
    } catch (Exception e) {
      cluster.close();
      throw e;
    }
  }

  private Contender.Server findLeader() throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    long begin = System.nanoTime();
    while (System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
      for (Contender.Server server : servers) {
        if (server.leads() && answers(server)) {
          return server;
        }
      }
      never.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    throw new IllegalStateException("there was no leader within " + PATIENCE_SECONDS + " s");
  }

  /** Sends one command to a server; false if it fails or takes too long. */
  private static boolean answers(Contender.Server server) throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    CountDownLatch answered = new CountDownLatch(1);
    server.run(() -> server.writes(new byte[100]).make(new Answer() {
      @Override
      public void answered() {
        answered.countDown();
        ended.countDown();
      }

      @Override
      public void failed(Throwable cause) {
        ended.countDown();
      }
    }));
    return ended.await(TRY_SECONDS, TimeUnit.SECONDS) && answered.getCount() == 0;
  }

  public Contender.Server server(boolean follower) {
    return follower ? servers.stream().filter(each -> each != leader).findFirst()
      .orElseThrow(() -> new IllegalStateException("a server alone has no follower")) : leader;
  }

  /** The requests of a load, at the servers to which it sends them. */
  public Request request(Work work) throws InterruptedException {
    if (!leader.leads()) {
      leader = findLeader();
    }
    List<Contender.Server> chosen = work.atAllServers() ? servers : List.of(server(work.atFollower()));
    return Request.inTurn(chosen.stream().map(at -> work.isRead() ? at.reads() : at.writes(new byte[work.payload()]))
      .toList());
  }

  @Override
  public void close() {
    for (Contender.Server server : servers) {
      server.close();
    }
    contender.close();
  }
}
