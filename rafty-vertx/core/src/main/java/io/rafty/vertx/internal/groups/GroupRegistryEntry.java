package io.rafty.vertx.internal.groups;

import static java.util.Objects.requireNonNull;

import io.rafty.vertx.internal.transport.wire.GroupName;
import io.vertx.core.json.JsonArray;
import java.util.Locale;

/**
 * One entry of a {@link GroupRegistry}.
 *
 * @param name the name of a group, or the address of a server if the entry is about a server
 * @param id the id of that group's cluster, or the id of the server
 * @param detail for a server, a hash of the peers that both servers had; for {@link Kind#VOTERS}, the voters; otherwise
 *   empty
 */
record GroupRegistryEntry(Kind kind, String name, String id, String detail) {

  /** The names of these constants are stored on disk and sent to other servers. */
  enum Kind {
    /** Some server has had this cluster of the group. */
    EXISTS,
    /** This cluster of the group is permanently deleted. */
    DELETED,
    /**
     * This cluster was deleted only because another cluster of the same name was deleted. Its data is therefore kept.
     */
    SUPERSEDED,
    /** The {@link VoterSets} of this cluster, as this server has last seen them. */
    VOTERS,
    /** This server has fetched all entries that the other server had. */
    HEARD,
    /** Like {@link #HEARD}, where the other server is a read replica. */
    HEARD_REPLICA;

    boolean deletes() {
      return this == DELETED || this == SUPERSEDED;
    }

    /** True if entries of this kind are sent to other servers. */
    boolean isShared() {
      return this == EXISTS || deletes();
    }

    boolean isOfServer() {
      return this == HEARD || this == HEARD_REPLICA;
    }
  }

  GroupRegistryEntry {
    if (!kind.isOfServer()) {
      // check the name, because it becomes part of a path
      GroupName.check(name);
    }
  }

  GroupRegistryEntry(Kind kind, String group, String clusterId) {
    this(kind, group, clusterId, "");
  }

  JsonArray toJson() {
    JsonArray json = new JsonArray().add(kind.name().toLowerCase(Locale.ROOT)).add(name).add(id);
    return detail.isEmpty() ? json : json.add(detail);
  }

  /** Throws a {@link RuntimeException} if the JSON is not a valid entry. */
  static GroupRegistryEntry of(JsonArray json) {
    return new GroupRegistryEntry(Kind.valueOf(json.getString(0).toUpperCase(Locale.ROOT)),
      requireNonNull(json.getString(1)),
      requireNonNull(json.getString(2)), json.size() > 3 ? requireNonNull(json.getString(3)) : "");
  }
}
