package io.rafty.vertx.service.internal.loop;

import java.util.List;
import java.util.Optional;

/**
 * The state of a service's indexes on one server.
 *
 * @param building the names of the indexes that are not built yet, or are too far behind their maps for a lookup
 * @param percent how far their builds have come; 0 if no index is being built
 * @param behind true if some changed entries have not been indexed again yet
 * @param problem what an operator must correct
 */
public record IndexStatus(List<String> building, int percent, boolean behind, Optional<RuntimeException> problem) {

  public static final IndexStatus READY = new IndexStatus(List.of(), 0, false, Optional.empty());
}
