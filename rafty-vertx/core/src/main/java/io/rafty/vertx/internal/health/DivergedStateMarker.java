package io.rafty.vertx.internal.health;

/**
 * Marks a state that was found to have diverged. The label survives restarts, and travels with snapshots to other
 * servers. So a divergence stays known even if the checksums have no common origin, and ends when all servers have
 * copies of the same state again.
 *
 * @param index the first entry after which the state was known to differ
 * @param id    distinguishes this state from other states that diverged at the same entry
 */
public record DivergedStateMarker(long index, long id) {

  /** The label of a state that was never found to differ. */
  public static final DivergedStateMarker NONE = new DivergedStateMarker(0, 0);
}
