package io.rafty.vertx.mutation;

import io.rafty.vertx.sim.Plant;

/** A run in which a planted bug shows. */
public interface Trial {

  /** Throws a violation if something is wrong. */
  void run(long seed, Plant plant);
}
