package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.options.Addresses;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;

/** The configurations of af37554, whose members have no incarnation. */
final class OldMembers {

  /**
   * The incarnation of every migrated member. It is a constant, because all servers must identify a member in the same
   * way without asking each other.
   */
  static final long INCARNATION = 1;

  private OldMembers() {
  }

  static Configuration convert(Buffer data) {
    JsonObject json = new JsonObject(data);
    List<Member> members = members(json.getJsonArray("members"));
    List<Member> outgoing = members(json.getJsonArray("outgoing", new JsonArray()));
    List<Member> all = Stream.concat(members.stream(), outgoing.stream()).toList();
    return new Configuration(json.getString("clusterId"), apart(members, all), apart(outgoing, all), List.of(),
      List.of());
  }

  private static List<Member> members(JsonArray list) {
    return list.stream().map(JsonObject.class::cast).map(member -> new Member(member.getString("id"),
      member.getString("address"), MemberRole.valueOf(member.getString("role")), member.getInteger("priority", 0))
      .in(INCARNATION)).toList();
  }

  /**
   * Clears the address of members that share an address. The member that really has the address announces it when it
   * starts.
   */
  private static List<Member> apart(List<Member> members, List<Member> all) {
    return members.stream().map(member -> all.stream().anyMatch(other -> !other.id().equals(member.id())
      && Addresses.same(other.address(), member.address())) ? member.at("") : member).toList();
  }
}
