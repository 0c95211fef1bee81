package io.rafty.vertx.groups;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.http.GroupName;
import io.rafty.vertx.node.loop.LocalNode;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A group that is deployed on this server.
 *
 * @param options  the group's own, with the addresses of servers as peers
 * @param undeploy undeploys its verticle
 */
public record DeployedGroup(String name, RaftOptions options, LocalNode node, Supplier<Future<?>> undeploy) {

  /** Empty until the node has the first entry. */
  String clusterId() {
    return node.state().configuration().clusterId();
  }

  /** The address of a member's server; empty if it is unknown, or that of a server without groups. */
  static Optional<String> serverOf(String group, Member member) {
    String path = GroupName.path(group);
    return Optional.of(member.address()).filter(address -> address.endsWith(path))
      .map(address -> address.substring(0, address.length() - path.length()));
  }

  /** The servers of the other members, or of those that may become members. */
  Stream<String> otherServers() {
    NodeState state = node.state();
    return state.configuration().members().isEmpty() ? options.getPeers().stream()
      : state.configuration().members().stream().filter(member -> !member.id().equals(state.id()))
        .flatMap(member -> serverOf(name, member).stream());
  }

  /** The member on that server, if it may lead instead of this one for the sake of balance. */
  Optional<String> equalOn(String server) {
    return node.state().configuration().members().stream()
      .filter(member -> options.isBalanceLeaders() && member.role() == MemberRole.VOTER && !member.readReplica()
        && member.priority() == options.getPriority() && serverOf(name, member).equals(Optional.of(server)))
      .map(Member::id).findFirst();
  }

  /** A verticle that is still starting cannot be undeployed, but fails when its node stops. */
  Future<?> end() {
    return node.abandon().transform(stopped -> Guard.call(() -> undeploy.get().mapEmpty()).otherwiseEmpty());
  }
}
