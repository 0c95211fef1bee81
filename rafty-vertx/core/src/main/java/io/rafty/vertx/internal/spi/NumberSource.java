package io.rafty.vertx.internal.spi;

/**
 * A built-in state machine that hands out numbers: ids, fencing tokens, revisions, ETags or positions of events. After
 * a restore or a recovery, it must not repeat those that the lost cluster has handed out.
 */
public interface NumberSource {

  /**
   * Moves each counter to its {@link #raised} value, which later snapshots must contain. Called on the node's thread,
   * between two commands, once for each restore or recovery.
   *
   * @param index the log entry of that restore or recovery
   * @param floor the floor for all numbers but ids
   * @param idFloor the floor for ids
   */
  void raiseNumbers(long index, long floor, long idFloor);

  /**
   * The number after which a counter continues. A counter above the floor gets the floor added, since the lost cluster
   * has continued from that counter too, and so has each earlier restore of the same backup, with a lower floor.
   */
  static long raised(long counter, long floor) {
    return counter > floor ? counter + floor : floor;
  }
}
