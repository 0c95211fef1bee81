package io.rafty.vertx.groups;

import static java.util.Objects.requireNonNull;

import io.rafty.vertx.http.GroupName;
import io.vertx.core.json.JsonArray;
import java.util.Locale;

/**
 * One line of a {@link Register}.
 *
 * @param name  the name of a group; for {@link Kind#HEARD}, the address of a server
 * @param id    the id of that group's cluster; for {@link Kind#HEARD}, that of the server
 * @param peers for {@link Kind#HEARD}, a digest of the peers that both servers had; otherwise empty
 */
record Fact(Kind kind, String name, String id, String peers) {

  /** The names are stored and sent. */
  enum Kind {
    /** Some server has had this cluster of the group. */
    EXISTS,
    /** This cluster of the group is deleted for good. */
    DELETED,
    /** Another cluster of the group is deleted, so this one, which was given up or lost, no longer holds the name. */
    SUPERSEDED,
    /** This server has all the facts that the other one had. Only this kind is not passed on. */
    HEARD
  }

  Fact {
    if (kind != Kind.HEARD) {
      // the name becomes a path
      GroupName.check(name);
    }
  }

  Fact(Kind kind, String group, String clusterId) {
    this(kind, group, clusterId, "");
  }

  JsonArray toJson() {
    JsonArray json = new JsonArray().add(kind.name().toLowerCase(Locale.ROOT)).add(name).add(id);
    return peers.isEmpty() ? json : json.add(peers);
  }

  /** Throws a {@link RuntimeException} if this is no fact. */
  static Fact of(JsonArray json) {
    return new Fact(Kind.valueOf(json.getString(0).toUpperCase(Locale.ROOT)), requireNonNull(json.getString(1)),
      requireNonNull(json.getString(2)), json.size() > 3 ? requireNonNull(json.getString(3)) : "");
  }
}
