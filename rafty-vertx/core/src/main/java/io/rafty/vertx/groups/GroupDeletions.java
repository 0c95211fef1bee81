package io.rafty.vertx.groups;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.options.Addresses;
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
 * What a call of {@code delete} means, and when it has succeeded. The other servers are asked first, since they may
 * know clusters of that name which this one does not, and are then given the order. Runs on the context of the server.
 */
final class GroupDeletions {

  /**
   * One call.
   *
   * @param servers the other servers that this one knows
   * @param copy    as {@link GroupLifecycle#copyOf}, when the call began
   */
  private record Call(String name, Set<String> servers, Optional<String> copy) {

    Optional<String> own() {
      return copy.filter(GroupFolders::isCluster);
    }
  }

  private final RaftOptions options;
  private final GroupLifecycle lifecycle;
  private final GroupRegistry registry;
  private final NeighbourPoller neighbours;

  /** The cluster of each name whose deletion has had an unknown outcome, so that its caller may try again. */
  private final Map<String, String> unconfirmed = new HashMap<>();

  GroupDeletions(RaftOptions options, GroupLifecycle lifecycle, NeighbourPoller neighbours) {
    this.options = options;
    this.lifecycle = lifecycle;
    this.registry = lifecycle.registry();
    this.neighbours = neighbours;
  }

  /**
   * Deletes one cluster, or all that hold the name.
   *
   * @param peers the servers on which the group would be founded
   */
  Future<Void> delete(String name, Optional<String> clusterId, Set<String> servers, List<String> peers) {
    if (!lifecycle.works()) {
      return refused(Reason.STOPPED, "cannot use its register of groups: restart it with a working data folder, or"
        + " delete the group on another server");
    }
    return lifecycle.copyOf(name).map(copy -> new Call(name, servers, copy)).compose(call -> {
      if (clusterId.isPresent()) {
        return cluster(call, clusterId.get());
      }
      String earlier = unconfirmed.get(name);
      if (earlier != null && call.copy.filter(id -> !id.equals(earlier)).isPresent()) {
        return refused(Reason.INVALID_CHANGE, "has a new group '" + name + "', while the deletion of the one before is"
          + " not confirmed: call " + again(name, earlier) + " first");
      }
      return call.own().isPresent() ? own(call, call.own().get()) : withoutCluster(call, founders(call, peers));
    });
  }

  private Future<Void> cluster(Call call, String id) {
    return votersOf(call, id).compose(voters -> inquire(call, voters).compose(informed ->
      registry.knows(call.name, id) || call.own().equals(Optional.of(id))
        ? order(call, id, registry.deletingOnly(call.name, id), voters, true)
        : refused(Reason.NO_SUCH_GROUP, "knows no cluster '" + id + "' of group '" + call.name + "': check the id")));
  }

  private Future<Void> own(Call call, String id) {
    return votersOf(call, id).compose(voters -> inquire(call, voters).compose(informed -> {
      if (!registry.isDeleted(call.name, id)) {
        return order(call, id, registry.deleting(call.name, id), voters, informed);
      }
      // another call was faster, and what lives now is a later group
      return registry.living(call.name).isEmpty()
        ? order(call, id, registry.deletingOnly(call.name, id), voters, informed) : elsewhere(call.name);
    }));
  }

  /** This server has no copy, or one that has joined no cluster. That says nothing about the others. */
  private Future<Void> withoutCluster(Call call, VoterSets founders) {
    return inquire(call, founders).compose(informed -> {
      Optional<String> last = registry.lastDeleted(call.name);
      if (!registry.living(call.name).isEmpty()) {
        return elsewhere(call.name);
      } else if (!informed && (last.isEmpty() || call.copy.isPresent())) {
        return refused(Reason.NOT_CONFIRMED, "cannot tell whether others have group '" + call.name + "', since too few"
          + " of " + founders.others() + " answer: start or upgrade them, or delete it on a server that has it");
      }
      Future<?> removed = call.copy.isPresent() ? lifecycle.removeUnjoined(call.name) : Future.succeededFuture();
      return removed.compose(gone -> last.map(id -> order(call, id, registry.deletingOnly(call.name, id),
        registry.voters(call.name, id).orElse(founders), informed)).orElseGet(Future::succeededFuture));
    });
  }

  private VoterSets founders(Call call, List<String> peers) {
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

  /** Learns what the others know of the name. Completes with true as soon as enough have told that. */
  private Future<Boolean> inquire(Call call, VoterSets voters) {
    Promise<Boolean> informed = Promise.promise();
    Set<String> told = new HashSet<>();
    askAll(call, voters, server -> neighbours.inquire(server, call.name).onSuccess(answer -> {
      told.add(server);
      if (voters.areMetBy(told::contains)) {
        informed.tryComplete(true);
      }
    })).onComplete(all -> informed.tryComplete(voters.areMetBy(all.result()::contains)));
    return informed.future();
  }

  /** Completes with the servers that have answered, once the others are overdue. */
  private static Future<Set<String>> askAll(Call call, VoterSets voters, Function<String, Future<?>> ask) {
    Set<String> answered = new HashSet<>();
    return Future.join(Stream.concat(call.servers.stream(), voters.others().stream()).distinct()
      .map(server -> ask.apply(server).map(answer -> answered.add(server))).toList())
      .transform(all -> Future.succeededFuture(answered));
  }

  /**
   * All servers are told at once, before they can hear of it as if they had been away.
   *
   * @param informed false if the name may have clusters that the order lacks
   */
  private Future<Void> order(Call call, String id, List<RegistryEntry> order, VoterSets voters, boolean informed) {
    Future<?> here = lifecycle.learnOrder(order);
    return askAll(call, voters, server -> neighbours.order(server, order)).compose(confirmed -> here.transform(done -> {
      if (done.succeeded() && informed && voters.areMetBy(confirmed::contains)) {
        unconfirmed.remove(call.name, id);
        return Future.succeededFuture();
      }
      unconfirmed.put(call.name, id);
      Set<String> missing = new TreeSet<>(voters.others());
      missing.removeAll(confirmed);
      String why = done.failed() ? "it has not finished: " + done.cause().getMessage() + ". Correct that"
        : "too few voters have answered" + (missing.isEmpty() ? " in time" : ", not " + missing) + ". They may serve it"
          + " until they hear of that: start or upgrade them";
      return Future.failedFuture(new UnknownOutcomeException("server '" + options.getNodeId() + "' deletes group '"
        + call.name + "', but " + why + ", and call " + again(call.name, id) + " to wait for the end"));
    }));
  }

  private Future<Void> elsewhere(String name) {
    List<String> living = registry.living(name);
    return refused(Reason.NO_SUCH_GROUP, "has no intact copy of group '" + name + "', whose clusters are " + living
      + ": delete it on a server that has one. If none has, call delete with the name and each of these ids");
  }

  private static String again(String name, String id) {
    return "delete(\"" + name + "\", \"" + id + "\")";
  }

  private Future<Void> refused(Reason reason, String why) {
    return Future.failedFuture(new RejectedException(reason, "server '" + options.getNodeId() + "' " + why));
  }
}
