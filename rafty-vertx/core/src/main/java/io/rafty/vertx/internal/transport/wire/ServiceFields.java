package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import java.util.List;

/** The fields of the messages that the Raft paper does not define: commands and joining. */
final class ServiceFields {

  /** The size of an empty text. */
  private static final int MIN_TEXT_BYTES = 4;

  /** The size of a member with empty texts: id, address, role, priority and incarnation. */
  private static final int MIN_MEMBER_BYTES = MIN_TEXT_BYTES + MIN_TEXT_BYTES + 1 + 4 + 8;

  private static final int NEVER_VOTED = 1;
  private static final int LEAVING = 2;
  private static final List<Integer> JOIN_FLAGS = List.of(0, NEVER_VOTED, LEAVING, NEVER_VOTED | LEAVING);
  private static final List<CommandRequest.Kind> KINDS = List.of(CommandRequest.Kind.values());
  private static final List<CommandResponse.Outcome> OUTCOMES = List.of(CommandResponse.Outcome.values());
  private static final List<JoinResponse.Standing> STANDINGS = List.of(JoinResponse.Standing.values());
  private static final List<MemberRole> ROLES = List.of(MemberRole.values());

  private ServiceFields() {
  }

  static void write(WireWriter out, CommandRequest message) {
    out.text(message.clusterId());
    out.choice(message.kind());
    out.count(message.hops());
    out.bytes(message.body());
  }

  static CommandRequest commandRequest(WireReader in) {
    String clusterId = in.text("clusterId");
    CommandRequest.Kind kind = in.choice("kind", KINDS);
    int hops = in.count("hops");
    return new CommandRequest(clusterId, kind, in.bytes("body"), hops);
  }

  static void write(WireWriter out, CommandResponse message) {
    out.choice(message.outcome());
    out.bytes(message.result());
    out.choice(message.reason());
    out.text(message.message());
    out.text(message.leaderId());
  }

  static CommandResponse commandResponse(WireReader in) {
    return new CommandResponse(in.choice("outcome", OUTCOMES), in.bytes("result"),
      in.choice("reason", WireFailure.REASONS), in.text("message"), in.text("leaderId"));
  }

  static void write(WireWriter out, CommandBatchRequest message) {
    out.text(message.clusterId());
    out.list(message.commands(), WireWriter::bytes);
    out.count(message.hops());
  }

  static CommandBatchRequest commandBatch(WireReader in) {
    return new CommandBatchRequest(in.text("clusterId"),
      in.list("commands", MIN_TEXT_BYTES, each -> each.bytes("command")), in.count("hops"));
  }

  static void write(WireWriter out, CommandBatchResponse message) {
    out.count(message.first());
    out.list(message.outcomes(), ServiceFields::write);
    out.flag(message.last());
  }

  static CommandBatchResponse commandBatchResponse(WireReader in) {
    return new CommandBatchResponse(in.count("first"),
      in.list("outcomes", 3 * MIN_TEXT_BYTES, ServiceFields::commandResponse), in.flag("last"));
  }

  static void write(WireWriter out, JoinRequest message) {
    out.text(message.clusterId());
    out.server(message.server());
    out.text(message.address());
    out.list(PlacementCodec.peersWithPlacement(message), WireWriter::text);
    out.count(message.priority());
    out.flag(message.witness());
    out.number(message.process());
    out.octet((message.neverVoted() ? NEVER_VOTED : 0) | (message.leaving() ? LEAVING : 0));
    out.text(message.application());
  }

  static JoinRequest joinRequest(WireReader in) {
    String clusterId = in.text("clusterId");
    ServerId server = in.server("server");
    String address = in.text("address");
    List<String> peers = peers(in);
    int priority = in.count("priority");
    boolean witness = in.flag("witness");
    long process = in.number("process");
    int flags = in.choice("flags", JOIN_FLAGS);
    PlacementCodec.Placement placement = PlacementCodec.among(peers);
    return new JoinRequest(clusterId, server, address, PlacementCodec.peersAmong(peers), priority, witness,
      process, (flags & NEVER_VOTED) != 0, in.text("application"), (flags & LEAVING) != 0, placement.zone(),
      placement.readReplica());
  }

  static void write(WireWriter out, JoinResponse message) {
    out.server(message.server());
    out.choice(message.standing());
    write(out, message.configuration(), message.term());
    out.number(message.term());
    out.text(message.leaderAddress());
    out.list(message.peers(), WireWriter::text);
  }

  static JoinResponse joinResponse(WireReader in) {
    ServerId server = in.server("server");
    JoinResponse.Standing standing = in.choice("standing", STANDINGS);
    Configuration members = configuration(in);
    long term = in.number("term");
    return new JoinResponse(server, standing, PlacementCodec.restored(members, term), term,
      in.text("leaderAddress"), peers(in));
  }

  static void write(WireWriter out, Configuration configuration, long term) {
    out.text(configuration.clusterId());
    out.list(configuration.members(), ServiceFields::write);
    out.list(configuration.outgoing(), ServiceFields::write);
    out.list(PlacementCodec.removedWithPlacements(configuration, term), WireWriter::server);
  }

  static Configuration configuration(WireReader in) {
    String clusterId = in.text("clusterId");
    List<Member> members = in.list("members", MIN_MEMBER_BYTES, ServiceFields::member);
    List<Member> outgoing = in.list("outgoing", MIN_MEMBER_BYTES, ServiceFields::member);
    List<ServerId> removed = in.list("removed", MIN_TEXT_BYTES + Long.BYTES, element -> element.server("server"));
    return new Configuration(clusterId, members, outgoing, List.of(), removed);
  }

  private static List<String> peers(WireReader in) {
    return in.list("peers", MIN_TEXT_BYTES, element -> element.text("name"));
  }

  private static void write(WireWriter out, Member member) {
    out.text(member.id());
    out.text(member.address());
    out.choice(member.role());
    out.count(member.priority());
    out.number(member.incarnation());
    out.number(member.since());
  }

  private static Member member(WireReader in) {
    return new Member(in.text("id"), in.text("address"), in.choice("role", ROLES), in.count("priority"),
      in.number("incarnation"), in.number("since"));
  }

  static void write(WireWriter out, RouteRequest message) {
    out.number(message.number());
    out.number(message.lowest());
    out.number(message.since());
    if (message.number() == 0) {
      out.text(message.key());
    }
    out.bytes(message.body());
  }

  static RouteRequest routeRequest(WireReader in) {
    long number = in.number("number");
    long lowest = in.number("lowest");
    long since = in.number("since");
    return new RouteRequest(number == 0 ? in.text("key") : "", number, lowest, since, in.copy("body"));
  }

  static void write(WireWriter out, RouteAnswer message) {
    out.count(message.status());
    out.number(message.applied());
    out.bytes(message.body());
  }

  static RouteAnswer routeAnswer(WireReader in) {
    return new RouteAnswer(in.count("status"), in.number("applied"), in.copy("body"));
  }
}
