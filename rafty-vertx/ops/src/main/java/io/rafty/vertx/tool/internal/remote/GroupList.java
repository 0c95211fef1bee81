package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The combined responses of several servers to GET {@code /groups}.
 *
 * @param leaders the id of the leader of each deployed group; empty if it has none
 * @param absent  the groups that exist, but are deployed on none of these servers
 * @param unheard the given servers that have not responded, and whose registries the other servers do not poll
 */
record GroupList(Map<String, String> leaders, Set<String> absent, List<Server> unheard) {

  /**
   * One server's response. {@code servers} starts with the responder's address. A plain {@code GroupRouter} lists only
   * its groups.
   */
  private record Page(Server server, Map<String, String> leaders, List<String> absent, List<String> servers) {

    private static Page of(Server server, JsonObject json) {
      Map<String, String> leaders = new TreeMap<>();
      json.getJsonArray("groups").stream().map(JsonObject.class::cast).forEach(group -> leaders
        .put(GroupName.check(group.getString("name")), group.getValue("leader") instanceof String id ? id : ""));
      return new Page(server, leaders, texts(json, "absent").stream().map(GroupName::check).toList(),
        texts(json, "servers"));
    }

    private static List<String> texts(JsonObject json, String name) {
      return json.getJsonArray(name, new JsonArray()).stream().map(String.class::cast).toList();
    }

    /**
     * True if this response accounts for another server. If clients and servers use different addresses, as with a
     * client port, only the numbers of servers can be compared.
     */
    private boolean covers(Server other, int named) {
      return has(server) ? has(other) : named <= servers.size();
    }

    private boolean has(Server other) {
      return servers.stream().anyMatch(address -> Addresses.same(address, other.toString()));
    }
  }

  static GroupList of(List<Server> named, List<Reply> replies) {
    List<Page> pages = replies.stream().flatMap(reply -> reply.as(json -> Page.of(reply.server(), json)).stream())
      .toList();
    Map<String, String> leaders = new TreeMap<>();
    pages.forEach(page -> page.leaders.forEach((name, leader) ->
      leaders.merge(name, leader, (one, other) -> one.isEmpty() ? other : one)));
    return new GroupList(leaders, pages.stream().flatMap(page -> page.absent.stream())
      .filter(name -> !leaders.containsKey(name)).collect(Collectors.toSet()), named.stream().filter(server ->
        pages.stream().noneMatch(page -> page.server.equals(server) || page.covers(server, named.size()))).toList());
  }
}
