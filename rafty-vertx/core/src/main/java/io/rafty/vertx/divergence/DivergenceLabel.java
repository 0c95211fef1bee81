package io.rafty.vertx.divergence;

/**
 * The label of a state that was found to differ. It stays with that state through restarts, and goes with its snapshots
 * to other servers. So a difference stays known even where the checksums have no common beginning, and ends when all
 * servers have copies of one state again.
 *
 * @param index the first entry after which the state was known to differ
 * @param id    tells this state from others that differ since the same entry
 */
public record DivergenceLabel(long index, long id) {

  /** The label of a state that was never found to differ. */
  public static final DivergenceLabel NONE = new DivergenceLabel(0, 0);
}
