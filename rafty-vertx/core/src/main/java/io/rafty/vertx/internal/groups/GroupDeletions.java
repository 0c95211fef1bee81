package io.rafty.vertx.internal.groups;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.options.Addresses;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Implements {@code RaftGroups.delete}, and decides when a deletion is confirmed. It first queries the other servers,
 * which may know more clusters of that name, and then sends them the deletion. Runs on the context of the server.
 */
final class GroupDeletions {

  /**
   * One call of {@code delete}.
   *
   * @param servers the other servers that this server knows
   * @param copy the result of {@link GroupLifecycle#copyOf} when the call began
   */
  private record Call(String name, Set<String> servers, Optional<String> copy) {

    Optional<String> own() {
      return copy.filter(GroupFolders::isCluster);
    }
  }

  private final RaftOptions options;
  private final GroupLifecycle lifecycle;
  private final GroupRegistry registry;
  private final PeerServerPoller neighbours;

  /** By group name, the cluster whose deletion ended with an unknown outcome, so that the caller can retry it. */
  private final Map<String, String> unconfirmed = new HashMap<>();

  GroupDeletions(RaftOptions options, GroupLifecycle lifecycle, PeerServerPoller neighbours) {
    this.options = options;
    this.lifecycle = lifecycle;
    this.registry = lifecycle.registry();
    this.neighbours = neighbours;
  }

  /**
   * Deletes the given cluster, or all clusters of that name.
   *
   * @param peers the servers on which the group would be bootstrapped
   */
  Future<Void> delete(String name, Optional<String> clusterId, Set<String> servers, List<String> peers) {
    if (!lifecycle.isUsable()) {
      return rejected(Reason.STOPPED, "cannot use its group registry: restart it with a working data folder, or"
        + " delete the group on another server");
    }
    return lifecycle.copyOf(name).map(copy -> new Call(name, servers, copy)).compose(call -> {
      if (clusterId.isPresent()) {
        return cluster(call, clusterId.get());
      }
      String earlier = unconfirmed.get(name);
      if (earlier != null && call.copy.filter(id -> !id.equals(earlier)).isPresent()) {
        return rejected(Reason.INVALID_CHANGE, "has a new group '" + name + "', but the deletion of the previous group"
          + " of that name is not confirmed: call " + retryCall(name, earlier) + " first");
      }
      return call.own().isPresent() ? own(call, call.own().get()) : withoutCluster(call, initialVoters(call, peers));
    });
  }

  private Future<Void> cluster(Call call, String id) {
    return votersOf(call, id).compose(voters -> inquire(call, voters).compose(informed ->
      registry.knows(call.name, id) || call.own().equals(Optional.of(id))
        ? order(call, id, registry.deletingOnly(call.name, id), voters, true)
        : rejected(Reason.NO_SUCH_GROUP, "knows no cluster '" + id + "' of group '" + call.name + "': check the id")));
  }

  private Future<Void> own(Call call, String id) {
    return votersOf(call, id).compose(voters -> inquire(call, voters).compose(informed -> {
      if (!registry.isDeleted(call.name, id)) {
        return order(call, id, registry.deleting(call.name, id), voters, informed);
      }
      // a concurrent call has deleted this cluster, so any live cluster is a newer group of the same name
      return registry.living(call.name).isEmpty()
        ? order(call, id, registry.deletingOnly(call.name, id), voters, informed) : noLocalCopy(call.name);
    }));
  }

  /**
   * Deletes a group of which this server has no copy, or whose copy has joined no cluster. Other servers may still have
   * the group.
   */
  private Future<Void> withoutCluster(Call call, VoterSets initialVoters) {
    return inquire(call, initialVoters).compose(informed -> {
      Optional<String> last = registry.lastDeleted(call.name);
      if (!registry.living(call.name).isEmpty()) {
        return noLocalCopy(call.name);
      } else if (!informed && (last.isEmpty() || call.copy.isPresent())) {
        return rejected(Reason.NOT_CONFIRMED, "cannot tell whether other servers have group '" + call.name + "', since"
          + " too few of " + initialVoters.others() + " respond: start or upgrade them, or delete the group on a server"
          + " that has it");
      }
      Future<?> removed = call.copy.isPresent() ? lifecycle.removeUnjoined(call.name) : Future.succeededFuture();
      return removed.compose(gone -> last.map(id -> order(call, id, registry.deletingOnly(call.name, id),
        registry.voters(call.name, id).orElse(initialVoters), informed)).orElseGet(Future::succeededFuture));
    });
  }

  private VoterSets initialVoters(Call call, List<String> peers) {
    List<String> all = new ArrayList<>((peers.isEmpty() ? call.servers.stream() : peers.stream())
      .filter(server -> !Addresses.same(server, options.getAddress()) && !registry.isReadReplica(server)).toList());
    if (!options.isReadReplica() || all.isEmpty()) {
      all.add(VoterSets.SELF);
    }
    return new VoterSets(List.of(all));
  }

  private Future<VoterSets> votersOf(Call call, String id) {
    return lifecycle.votersOf(call.name, id).map(known -> known.orElseGet(() -> VoterSets.everyOneOf(call.servers)));
  }

  /** Fetches the other servers' entries for the name. Completes with true as soon as a quorum has responded. */
  private Future<Boolean> inquire(Call call, VoterSets voters) {
    Promise<Boolean> informed = Promise.promise();
    Set<String> responded = new HashSet<>();
    askAll(call, voters, server -> neighbours.inquire(server, call.name).onSuccess(answer -> {
      responded.add(server);
      if (voters.areMetBy(responded::contains)) {
        informed.tryComplete(true);
      }
    })).onComplete(all -> informed.tryComplete(voters.areMetBy(all.result()::contains)));
    return informed.future();
  }

  /** Completes with the servers that have responded, once all others have failed or timed out. */
  private static Future<Set<String>> askAll(Call call, VoterSets voters, Function<String, Future<?>> ask) {
    Set<String> answered = new HashSet<>();
    return Future.join(Stream.concat(call.servers.stream(), voters.others().stream()).distinct()
      .map(server -> ask.apply(server).map(answer -> answered.add(server))).toList())
      .transform(all -> Future.succeededFuture(answered));
  }

  /**
   * Sends the deletion to all servers at once. If they learned of it by polling, they might treat it as a deletion that
   * they had missed, and quarantine their folders.
   *
   * @param informed false if there may be clusters of that name which {@code order} does not include
   */
  private Future<Void> order(Call call, String id, List<GroupRegistryEntry> order, VoterSets voters, boolean informed) {
    Future<?> here = lifecycle.applyDeletions(order);
    return askAll(call, voters, server -> neighbours.order(server, order)).compose(confirmed -> here.transform(done -> {
      if (done.succeeded() && informed && voters.areMetBy(confirmed::contains)) {
        unconfirmed.remove(call.name, id);
        return Future.succeededFuture();
      }
      unconfirmed.put(call.name, id);
      Set<String> missing = new TreeSet<>(voters.others());
      missing.removeAll(confirmed);
      String why = done.failed() ? "the deletion has not finished: " + done.cause().getMessage() + ". Fix the cause"
        : "too few voters have responded" + (missing.isEmpty() ? " in time" : " (missing: " + missing + ")") + ". They"
        + " may serve the group until they learn of the deletion: start or upgrade them";
      return Future.failedFuture(new UnknownOutcomeException("server '" + options.getNodeId() + "' is deleting group '"
        + call.name + "', but " + why + ", and call " + retryCall(call.name, id) + " to wait for the deletion to"
        + " finish"));
    }));
  }

  private Future<Void> noLocalCopy(String name) {
    List<String> living = registry.living(name);
    return rejected(Reason.NO_SUCH_GROUP, "has no intact copy of group '" + name + "', whose clusters are " + living
      + ": delete the group on a server that has a copy. If no server has a copy, call delete with the name and each of"
      + " these ids");
  }

  private static String retryCall(String name, String id) {
    return "delete(\"" + name + "\", \"" + id + "\")";
  }

  private Future<Void> rejected(Reason reason, String why) {
    return Future.failedFuture(new RejectedException(reason, "server '" + options.getNodeId() + "' " + why));
  }
}
