package io.rafty.vertx.internal.protocol.raft;

/** A leadership transfer in progress (dissertation, section 3.10). It is given up after one election timeout. */
final class Transfer {

  private final Replica replica;
  private final String target;
  private final long deadline;
  private boolean told;

  Transfer(Replica replica, String target) {
    this.replica = replica;
    this.target = target;
    this.deadline = replica.now() + replica.options().getMaxElectionTimeout();
  }

  String target() {
    return target;
  }

  /** When the transfer is given up. */
  long deadline() {
    return deadline;
  }

  /** True if the member is the target, has the whole log, and has not been asked yet to take over. */
  boolean ripe(String id, Progress follower) {
    return !told && level(id, follower);
  }

  /** True if a message should ask the member to take over. Each heartbeat repeats this: messages may be lost. */
  boolean tell(String id, Progress follower) {
    boolean tell = level(id, follower);
    told |= tell;
    return tell;
  }

  private boolean level(String id, Progress follower) {
    return id.equals(target) && follower.matchIndex() == replica.log().lastIndex();
  }
}
