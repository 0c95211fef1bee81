package io.rafty.vertx;

import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * A server of a cluster.
 *
 * @param id          the server's permanent name, unique in the cluster
 * @param address     where the server is reached now, for example {@code host:port}; it may change while the id stays.
 *                    Empty if it is not known, because another member now uses the old address
 * @param role        whether the member votes, and whether it has a state machine
 * @param priority    the priority as leader, 0 or more: a leader hands over to a voter of higher priority as soon as
 *                    that voter's log is up to date
 * @param incarnation identifies the server's data folder, as {@link ServerId#incarnation()}; 0 until the server has
 *                    announced itself. A server with the same id and another incarnation is a new server, which must
 *                    join again
 * @param since       the index of the entry that added the member, if it joined by itself; 0 for founders and for
 *                    members that an operator added. When there are more servers than votes, those that joined earlier
 *                    vote
 * @param zone        as {@link RaftOptions#getZone()}; empty if the server names none
 * @param readReplica as {@link RaftOptions#isReadReplica()}: a learner that never gets a vote
 */
public record Member(String id, String address, MemberRole role, int priority, long incarnation, long since,
                     String zone, boolean readReplica) {

  /** The id that names no server, as for a leader that is not known. */
  public static final String NO_ID = "";

  static final String ZONES = "up to 64 ASCII letters, digits and . _ - : /";

  private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._:/-]{1,64}");

  /** A member without a zone that is no read replica. */
  public Member(String id, String address, MemberRole role, int priority, long incarnation, long since) {
    this(id, address, role, priority, incarnation, since, "", false);
  }

  /** A member that has not announced itself yet. */
  public Member(String id, String address, MemberRole role, int priority) {
    this(id, address, role, priority, 0, 0);
  }

  /** A member of priority 0 that has not announced itself yet. */
  public Member(String id, String address, MemberRole role) {
    this(id, address, role, 0);
  }

  /**
   * No value may be null.
   *
   * @throws IllegalArgumentException if the id is blank or has more than 255 characters, the address has more than
   *     1024, the priority is negative, or the zone is not valid
   */
  public Member {
    Objects.requireNonNull(role, "role");
    if (priority < 0) {
      throw new IllegalArgumentException("priority " + priority + " of member '" + id + "' must not be negative");
    }
    check(id, address);
    checkZone(id, zone);
  }

  /**
   * Checks the zone of a member, or of a server that may become one.
   *
   * @throws IllegalArgumentException unless it is empty, or has up to 64 ASCII letters, digits and {@code . _ - : /}
   */
  public static void checkZone(String id, String zone) {
    if (!isZone(zone)) {
      throw new IllegalArgumentException("zone '" + zone + "' of member '" + id + "' must have " + ZONES);
    }
  }

  static boolean isZone(String name) {
    return name.isEmpty() || ZONE.matcher(name).matches();
  }

  /**
   * Checks the id and address of a member, or of a server that may become one.
   *
   * @throws IllegalArgumentException if the id is blank, or one of them is too long
   */
  public static void check(String id, String address) {
    if (id.isBlank() || id.length() > FixedLimits.MAX_ID_CHARS || address.length() > FixedLimits.MAX_ADDRESS_CHARS) {
      throw new IllegalArgumentException("a member needs an id of 1 to " + FixedLimits.MAX_ID_CHARS
        + " characters and an"
        + " address of at most " + FixedLimits.MAX_ADDRESS_CHARS + ": id '" + id + "', address '" + address + "'");
    }
  }

  /** This member with another address. */
  public Member at(String newAddress) {
    return new Member(id, newAddress, role, priority, incarnation, since, zone, readReplica);
  }

  /** This member with another role. */
  public Member as(MemberRole newRole) {
    return new Member(id, address, newRole, priority, incarnation, since, zone, readReplica);
  }

  /** This member with its incarnation, once that is known. */
  public Member in(long newIncarnation) {
    return new Member(id, address, role, priority, newIncarnation, since, zone, readReplica);
  }

  /** This member, added by the entry with this index. */
  public Member since(long index) {
    return new Member(id, address, role, priority, incarnation, index, zone, readReplica);
  }

  /** This member in that zone, as a read replica or not. */
  public Member placed(String newZone, boolean asReadReplica) {
    return new Member(id, address, role, priority, incarnation, since, newZone, asReadReplica);
  }

  /** The only server that may answer as this member. */
  public ServerId serverId() {
    return new ServerId(id, incarnation);
  }

  /** The member as JSON, for operators and their tools. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("id", id).put("address", address).put("role", role.name());
    if (priority != 0) {
      json.put("priority", priority);
    }
    if (incarnation != 0) {
      json.put("incarnation", incarnation);
    }
    if (!zone.isEmpty()) {
      json.put("zone", zone);
    }
    if (readReplica) {
      json.put("readReplica", true);
    }
    return since == 0 ? json : json.put("since", since);
  }

  static Member fromJson(JsonObject json) {
    return new Member(json.getString("id"), json.getString("address"), MemberRole.valueOf(json.getString("role")),
      json.getInteger("priority", 0), json.getLong("incarnation", 0L), json.getLong("since", 0L),
      json.getString("zone", ""), json.getBoolean("readReplica", false));
  }
}
