package io.rafty.vertx;

import java.util.Objects;

/**
 * This server's copy of a group that is deleted. See {@link RaftGroups#onDeleting} and {@link RaftGroups#onDeleted}.
 *
 * @param name       the name of the group
 * @param clusterId  tells it from earlier and later groups of that name; {@link Configuration#NO_CLUSTER} if this copy
 *                   had not joined one, or cannot be read
 * @param setAside   true if its folder is kept, because it may have commands that the caller of {@link
 *                   RaftGroups#delete} did not know of: keep the group's other data too, under another name. False if
 *                   the folder is erased
 * @param undeployed true if the group was deployed here, and the deletion has undeployed it
 */
public record DeletedGroup(String name, String clusterId, boolean setAside, boolean undeployed) {

  /** Checks that nothing is null. */
  public DeletedGroup {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(clusterId, "clusterId");
  }
}
