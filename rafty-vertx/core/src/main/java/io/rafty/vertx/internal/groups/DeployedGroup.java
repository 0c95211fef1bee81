package io.rafty.vertx.internal.groups;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A group that is deployed on this server.
 *
 * @param options  the options of the group; its peers are addresses of servers
 * @param undeploy undeploys its verticle
 */
public record DeployedGroup(String name, RaftOptions options, LocalNode node, Supplier<Future<?>> undeploy) {

  /** The id of the group's cluster; empty until the node has its first log entry. */
  String clusterId() {
    return node.state().configuration().clusterId();
  }

  /** The address of the server that hosts a member; empty if it is unknown, or if that server has no groups. */
  static Optional<String> serverOf(String group, Member member) {
    String path = GroupName.path(group);
    return Optional.of(member.address()).filter(address -> address.endsWith(path))
      .map(address -> address.substring(0, address.length() - path.length()));
  }

  /** The servers that host the other members, or the configured peers if the group has no members yet. */
  Stream<String> otherServers() {
    NodeState state = node.state();
    return state.configuration().members().isEmpty() ? options.getPeers().stream()
      : state.configuration().members().stream().filter(member -> !member.id().equals(state.id()))
        .flatMap(member -> serverOf(name, member).stream());
  }

  /** The id of the member on that server, if the balancer may transfer leadership to it. */
  Optional<String> transferTargetOn(String server) {
    return node.state().configuration().members().stream()
      .filter(member -> options.isBalanceLeaders() && member.role() == MemberRole.VOTER && !member.readReplica()
        && member.priority() == options.getPriority() && serverOf(name, member).equals(Optional.of(server)))
      .map(Member::id).findFirst();
  }

  /**
   * Stops the node, and then undeploys its verticle. The order matters, because a verticle that is still starting
   * cannot be undeployed, but its start fails once its node stops.
   */
  Future<?> end() {
    return node.abandon().transform(stopped -> ExceptionSafeCalls.call(() -> undeploy.get().mapEmpty())
      .otherwiseEmpty());
  }
}
