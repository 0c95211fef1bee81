package io.rafty.vertx.service.loop;

import java.util.List;
import java.util.Optional;

/**
 * The state of a service's indexes on one server.
 *
 * @param building the names of the indexes that are not built yet, or are too far behind their maps for a lookup
 * @param behind true if some changed entries have not been indexed again yet
 * @param problem what an operator must correct
 */
public record IndexStatus(List<String> building, boolean behind, Optional<RuntimeException> problem) {

  public static final IndexStatus READY = new IndexStatus(List.of(), false, Optional.empty());
}
