package io.rafty.vertx.sim;

import io.vertx.core.buffer.Buffer;

/** Callers that send commands to the leader at a steady rate, without waiting for the responses to earlier commands. */
public final class Load {

  public static final int PER_SECOND = 100;
  public static final int BYTES = 2_000;

  private final SimCluster cluster;
  private boolean begun;
  private long sent;
  private long answered;
  private long lastAnswer;

  public Load(SimCluster cluster) {
    this.cluster = cluster;
  }

  public void begin() {
    if (!begun) {
      begun = true;
      lastAnswer = cluster.world().millis();
      send();
    }
  }

  private void send() {
    cluster.leader().ifPresent(leader -> leader.node().request(Buffer.buffer(new byte[BYTES]).setLong(0, sent++))
      .onSuccess(result -> {
        answered++;
        lastAnswer = cluster.world().millis();
      }));
    cluster.world().after(1_000_000 / PER_SECOND, this::send);
  }

  public long answered() {
    return answered;
  }

  /** True if the load is running, and no command has been answered since the given time. */
  boolean starvesSince(long millis) {
    return begun && lastAnswer < millis;
  }
}
