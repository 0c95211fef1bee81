package io.rafty.vertx;

import java.util.Objects;

/**
 * This server's replica of a deleted group. See {@link RaftGroups#onDeleting} and {@link RaftGroups#onDeleted}.
 *
 * @param name       the name of the group
 * @param clusterId  distinguishes the group from earlier and later groups with the same name;
 *                   {@link Configuration#NO_CLUSTER} if this replica had not joined a cluster, or cannot be read
 * @param setAside   true if the group's folder is kept, because it may contain commands that the caller of
 *                   {@link RaftGroups#delete} did not know of. In that case, keep the group's other data too, under
 *                   another name. False if the folder is erased
 * @param undeployed true if the group was deployed here, and the deletion has undeployed it
 */
public record DeletedGroup(String name, String clusterId, boolean setAside, boolean undeployed) {

  /** Checks that nothing is null. */
  public DeletedGroup {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(clusterId, "clusterId");
  }
}
