package io.rafty.vertx.benchmarks.load;

/**
 * The load of a cluster during one measurement.
 *
 * @param kind          the requests, and the server that gets them
 * @param payload       bytes of a command
 * @param outstanding   the most requests under way at a time
 * @param rate          requests that are due each second; 0 for a closed loop
 * @param timesCapacity above 0 for a flood, which has no retries and no limit of outstanding requests. Its rate is this
 *                      multiple of the throughput of the last closed loop
 */
public record Work(Kind kind, int payload, int outstanding, int rate, int timesCapacity) {

  /** Bytes of a command, unless a figure says otherwise. */
  public static final int PAYLOAD = 100;

  /**
   * A kind of request, and the server that gets it. {@code AT_ALL} sends each request to the next server, as a load
   * balancer does. {@code HALF_READS} mixes commands and reads at the leader.
   */
  public enum Kind { WRITE, WRITE_AT_FOLLOWER, WRITE_AT_ALL, READ, READ_AT_FOLLOWER, READ_AT_ALL, HALF_READS }

  public Work(Kind kind, int payload, int outstanding, int rate) {
    this(kind, payload, outstanding, rate, 0);
  }

  public static Work writes(int outstanding) {
    return of(Kind.WRITE, outstanding);
  }

  public static Work of(Kind kind, int outstanding) {
    return new Work(kind, PAYLOAD, outstanding, 0);
  }

  public Work at(int perSecond) {
    return new Work(kind, payload, outstanding, perSecond, timesCapacity);
  }

  public Work flood(int times) {
    return new Work(kind, payload, outstanding, 0, times);
  }

  public boolean isFlood() {
    return timesCapacity > 0;
  }

  public String name() {
    return kind + " " + payload + " B x " + outstanding + (rate == 0 ? "" : " at " + rate + "/s");
  }

  public boolean atFollower() {
    return kind == Kind.WRITE_AT_FOLLOWER || kind == Kind.READ_AT_FOLLOWER;
  }

  public boolean atAllServers() {
    return kind == Kind.WRITE_AT_ALL || kind == Kind.READ_AT_ALL;
  }

  public boolean isRead() {
    return kind == Kind.READ || kind == Kind.READ_AT_FOLLOWER || kind == Kind.READ_AT_ALL;
  }
}
