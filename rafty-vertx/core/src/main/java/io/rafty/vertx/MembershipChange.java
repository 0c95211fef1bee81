package io.rafty.vertx;

import io.rafty.vertx.input.WrittenJson;
import io.rafty.vertx.internal.options.Addresses;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A change of the members of a cluster, in one step. Adding a server that is already a member, or removing one that is
 * not, changes nothing, so the same change can be requested again. Adding a member at another address is rejected.
 *
 * @param add    addresses by id, of servers that will become voters
 * @param remove ids of servers that will leave
 * @param force  make the change even if most of the remaining voters have not been heard from recently. The cluster
 *               then cannot decide anything until enough of them are back
 */
public record MembershipChange(Map<String, String> add, List<String> remove, boolean force) {

  /** An empty change, to which others can be added. */
  public static final MembershipChange NONE = new MembershipChange(Map.of(), List.of(), false);

  /** The most servers that one change can name: a leader looks for each of them. */
  private static final int MOST = 100;

  /**
   * Copies and sorts the servers.
   *
   * @throws IllegalArgumentException if a server is to be both added and removed, or if there are more than 100
   */
  public MembershipChange {
    if (add.size() + remove.size() > MOST) {
      throw new IllegalArgumentException("the change lists " + (add.size() + remove.size()) + " servers; allowed: "
        + MOST + ". Split it into several changes");
    }
    add = Collections.unmodifiableSortedMap(new TreeMap<>(add));
    remove = remove.stream().sorted().distinct().toList();
    for (String id : remove) {
      if (add.containsKey(id)) {
        throw new IllegalArgumentException("server '" + id + "' cannot be both added and removed");
      }
    }
  }

  /** This change, which also adds a server. */
  public MembershipChange adding(String id, String address) {
    Map<String, String> more = new TreeMap<>(add);
    more.put(id, address);
    return new MembershipChange(more, remove, force);
  }

  /** This change, which also removes a server. */
  public MembershipChange removing(String id) {
    List<String> more = new ArrayList<>(remove);
    more.add(id);
    return new MembershipChange(add, more, force);
  }

  /** This change, with {@code force}. */
  public MembershipChange forced() {
    return new MembershipChange(add, remove, true);
  }

  /** As JSON: {@code {"add":[{"id":"6","address":"host:8086"}],"remove":["1"],"force":false}}. */
  public JsonObject toJson() {
    JsonArray added = new JsonArray();
    add.forEach((id, address) -> added.add(new JsonObject().put("id", id).put("address", address)));
    return new JsonObject().put("add", added).put("remove", new JsonArray(remove)).put("force", force);
  }

  /**
   * Reads the JSON of {@link #toJson()}; every field may be missing. Unknown fields are treated as in {@link
   * WrittenJson#ofBody}, so a server to add may be the JSON of a {@link Member}.
   *
   * @throws IllegalArgumentException if {@code data} is not a change of members; the message says what is wrong
   */
  public static MembershipChange fromBuffer(Buffer data) {
    if (data.length() == 0) {
      throw new IllegalArgumentException("the membership change is invalid: the body is empty");
    }
    JsonObject json = WrittenJson.ofBody(data, NONE.adding("6", "host:8086").removing("1").toJson().encode());
    Map<String, String> add = new TreeMap<>();
    for (Object element : json.getJsonArray("add", new JsonArray())) {
      JsonObject server = (JsonObject) element;
      Member member = new Member(server.getString("id"), server.getString("address"), MemberRole.VOTER);
      if (!Addresses.same(add.computeIfAbsent(member.id(), id -> member.address()), member.address())) {
        throw new IllegalArgumentException("'" + member.id() + "' has two addresses: give each server its own id");
      }
    }
    List<String> remove = json.getJsonArray("remove", new JsonArray()).stream().map(id -> (String) id).toList();
    return new MembershipChange(add, remove, json.getBoolean("force", false));
  }
}
