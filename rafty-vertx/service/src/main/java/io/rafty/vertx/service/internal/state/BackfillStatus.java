package io.rafty.vertx.service.internal.state;

import java.util.Map;
import java.util.function.IntPredicate;

/** Lets a handler or query find out from a map of the state whether a backfill has ended in that state. */
public final class BackfillStatus {

  private IntPredicate hasEnded = version -> false;

  BackfillStatus() {
  }

  /** Sets the function that knows for each version whether its backfill has ended. */
  public void use(IntPredicate ofService) {
    hasEnded = ofService;
  }

  /** True if the backfill of a version has ended in the state that contains the map. */
  public static boolean hasEnded(Map<?, ?> map, int version) {
    if (map instanceof MapView view && view.whole() instanceof StoredMap stored) {
      return stored.serializer.store().backfills().hasEnded.test(version);
    }
    throw new IllegalArgumentException("Service.isBackfilled needs a whole map from the state of a handler or query,"
      + " and not a copy or a range");
  }
}
