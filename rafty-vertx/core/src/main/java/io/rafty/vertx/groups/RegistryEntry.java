package io.rafty.vertx.groups;

import static java.util.Objects.requireNonNull;

import io.rafty.vertx.http.GroupName;
import io.vertx.core.json.JsonArray;
import java.util.Locale;

/**
 * One line of a {@link GroupRegistry}.
 *
 * @param name   the name of a group; for a fact about a server, its address
 * @param id     the id of that group's cluster, or that of the server
 * @param detail for a server, a digest of the peers that both had; for {@link Kind#VOTERS}, those; otherwise empty
 */
record RegistryEntry(Kind kind, String name, String id, String detail) {

  /** The names are stored and sent. */
  enum Kind {
    /** Some server has had this cluster of the group. */
    EXISTS,
    /** This cluster of the group is deleted for good. */
    DELETED,
    /** The same, but only because another cluster of the name was. Nobody has meant its data, so that is kept. */
    SUPERSEDED,
    /** The {@link VoterSets} of this cluster, as this server has last seen them. */
    VOTERS,
    /** This server has all the facts that the other one had. */
    HEARD,
    /** The same, of a read replica. */
    HEARD_REPLICA;

    boolean deletes() {
      return this == DELETED || this == SUPERSEDED;
    }

    /** True if it is passed on to other servers. */
    boolean isShared() {
      return this == EXISTS || deletes();
    }

    boolean isOfServer() {
      return this == HEARD || this == HEARD_REPLICA;
    }
  }

  RegistryEntry {
    if (!kind.isOfServer()) {
      // the name becomes a path
      GroupName.check(name);
    }
  }

  RegistryEntry(Kind kind, String group, String clusterId) {
    this(kind, group, clusterId, "");
  }

  JsonArray toJson() {
    JsonArray json = new JsonArray().add(kind.name().toLowerCase(Locale.ROOT)).add(name).add(id);
    return detail.isEmpty() ? json : json.add(detail);
  }

  /** Throws a {@link RuntimeException} if this is no fact. */
  static RegistryEntry of(JsonArray json) {
    return new RegistryEntry(Kind.valueOf(json.getString(0).toUpperCase(Locale.ROOT)),
      requireNonNull(json.getString(1)),
      requireNonNull(json.getString(2)), json.size() > 3 ? requireNonNull(json.getString(3)) : "");
  }
}
