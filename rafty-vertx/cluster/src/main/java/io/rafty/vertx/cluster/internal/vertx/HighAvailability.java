package io.rafty.vertx.cluster.internal.vertx;

import static io.rafty.vertx.cluster.internal.directory.Directory.HA_GROUPS;
import static io.rafty.vertx.cluster.internal.directory.Directory.HA_OWNERS;

import io.rafty.vertx.cluster.ClusterException;
import io.rafty.vertx.cluster.internal.ClusterNode;
import io.rafty.vertx.cluster.internal.directory.Change;
import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.node.Env;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs each HA verticle on one node. The directory names the owner of every verticle, and a node runs what it owns
 * while it has a majority. So the log decides between an heir and a node that returns, and between two heirs.
 * All methods are called on the node's thread.
 */
final class HighAvailability {

  /**
   * A verticle that some node must run. Unlike a deployment id, its key stays the same on every node.
   *
   * @param key a unique word, a space, and the name and options in JSON
   */
  private record Duty(String key) {

    JsonObject verticle() {
      return new JsonObject(key.substring(key.indexOf(' ') + 1));
    }

    Change.Put ownedBy(Optional<String> nodeId) {
      return new Change.Put(HA_OWNERS, key, nodeId);
    }
  }

  private final ClusterNode node;
  private final String id;
  private final Host host;
  private final HaBridge vertx;
  /** Deployment ids. Without its quorum, Vert.x undeploys verticles, and later deploys them again: they stay here. */
  private final Map<Duty, String> deployed = new HashMap<>();
  private final Set<Duty> stopping = new HashSet<>();
  /** Vert.x is deploying these. */
  private final Set<Duty> starting = new HashSet<>();
  /** These did not start, and are tried again when the group changes. */
  private final Set<Duty> tried = new HashSet<>();
  /** This node's, but not in the directory yet. */
  private final Set<Duty> unlisted = new HashSet<>();
  /** No longer wanted, but perhaps still in the directory. */
  private final Set<Duty> withdrawn = new HashSet<>();
  private Set<Duty> owned = Set.of();
  private Set<String> reported = Set.of();
  private Optional<ClusterId> cluster = Optional.empty();
  private Optional<String> inheritedFrom = Optional.empty();
  private List<String> toldPeers = List.of();
  private String group = "";
  private Future<?> writing = Future.succeededFuture();
  private Future<?> telling = Future.succeededFuture();

  HighAvailability(ClusterNode node, HaBridge vertx) {
    this.node = node;
    this.id = node.self().id();
    this.host = node.self().host();
    this.vertx = vertx;
  }

  /** Succeeds with the nodes of the group. */
  Future<List<String>> enter(String name) {
    group = name;
    return node.write(new Change.Put(HA_GROUPS, id, Optional.of(group))).otherwiseEmpty().map(over -> peers());
  }

  /** Looks at the directory now, and at each tick until Vert.x closes. */
  void watch() {
    if (vertx.isOpen()) {
      host.env().schedule(node.self().timing().tick(), this::watch);
      review();
    }
  }

  /** Takes the verticles that Vert.x lists now, by deployment id. Fails if a new one must not run here. */
  Future<?> report(Map<String, JsonObject> verticles) {
    Set<String> before = reported;
    reported = verticles.keySet();
    List<Future<Void>> steps = new ArrayList<>();
    for (Duty duty : deployed.keySet().stream().filter(each -> !reported.contains(deployed.get(each))).toList()) {
      deployed.remove(duty);
      unlisted.remove(duty);
      withdrawn.add(duty);
      steps.add(node.write(duty.ownedBy(Optional.empty())).otherwiseEmpty());
    }
    reported.stream().filter(deployment -> !before.contains(deployment)).forEach(deployment -> steps.add(
      expected(verticles.get(deployment)).map(duty -> resumed(duty, deployment))
        .orElseGet(() -> added(new Duty(deployment + " " + verticles.get(deployment).encode()), deployment))));
    return Future.all(steps);
  }

  /** Vert.x does not say why it has deployed a verticle, but two with the same name and options are as good. */
  private Optional<Duty> expected(JsonObject verticle) {
    Set<String> running = vertx.deployments();
    Stream<Duty> awaitingQuorum = deployed.keySet().stream()
      .filter(duty -> !stopping.contains(duty) && !running.contains(deployed.get(duty)));
    return Stream.concat(Stream.concat(starting.stream(), awaitingQuorum), waiting().stream())
      .filter(duty -> HaBridge.isSame(duty.verticle(), verticle)).findFirst();
  }

  private Future<Void> resumed(Duty duty, String deployment) {
    boolean failover = starting.remove(duty);
    tried.remove(duty);
    deployed.put(duty, deployment);
    review();
    if (mayRun(duty)) {
      return Future.succeededFuture();
    }
    if (failover) {
      tried.clear();
      vertx.abortFailover();
    }
    return Future.failedFuture(new ClusterException(ClusterException.Reason.NO_MAJORITY, "HA deployment " + deployment
      + " is undone, because this node was isolated: the cluster runs the verticle where there is a majority"));
  }

  private Future<Void> added(Duty duty, String deployment) {
    deployed.put(duty, deployment);
    unlisted.add(duty);
    return node.write(duty.ownedBy(Optional.of(id))).onFailure(failure -> {
      unlisted.remove(duty);
      withdrawn.add(duty);
      host.env().execute(this::review);
    });
  }

  private void review() {
    if (!vertx.isOpen()) {
      return;
    }
    node.cluster().ifPresent(this::readOwners);
    stopForbidden();
    if (node.cluster().isPresent() && writing.isComplete()) {
      List<Future<Void>> writes = due().stream().map(node::write).toList();
      if (!writes.isEmpty()) {
        writing = Future.join(writes).onSuccess(written -> host.env().execute(this::review));
      }
    }
    // Without a quorum, Vert.x would note the verticles that are still stopping, and deploy them again later.
    if (writing.isComplete() && telling.isComplete() && (stopping.isEmpty() || node.cluster().isPresent())) {
      tell();
    }
  }

  private void readOwners(ClusterId current) {
    Map<String, String> owners = map(HA_OWNERS);
    if (!cluster.equals(Optional.of(current))) {
      // After a merge, a verticle is missing because this cluster never had it, and not because an heir undeployed it.
      owned.stream().filter(duty -> !withdrawn.contains(duty)).forEach(unlisted::add);
      cluster = Optional.of(current);
    }
    unlisted.removeIf(duty -> owners.containsKey(duty.key()));
    withdrawn.removeIf(duty -> !owners.containsKey(duty.key()));
    owned = duties().collect(Collectors.toSet());
    tried.retainAll(owned);
  }

  private boolean mayRun(Duty duty) {
    return node.cluster().isPresent() && !withdrawn.contains(duty) && (owned.contains(duty) || unlisted.contains(duty));
  }

  private void stopForbidden() {
    for (Duty duty : deployed.keySet().stream().filter(each -> !mayRun(each) && !stopping.contains(each)).toList()) {
      String deployment = deployed.get(duty);
      if (vertx.deployments().contains(deployment)) {
        host.log(Env.Level.INFO, "HA deployment " + deployment + " is undeployed, because this node "
          + (node.cluster().isPresent() ? "does not own it" : "is isolated"));
        stopping.add(duty);
        vertx.undeploy(deployment).onSuccess(byThisCall -> {
          stopping.remove(duty);
          if (byThisCall) {
            deployed.remove(duty);
          }
        });
      }
    }
  }

  private List<Change> due() {
    List<Change> changes = new ArrayList<>();
    if (!map(HA_GROUPS).containsKey(id)) {
      changes.add(new Change.Put(HA_GROUPS, id, Optional.of(group)));
    }
    unlisted.forEach(duty -> changes.add(duty.ownedBy(Optional.of(id))));
    withdrawn.forEach(duty -> changes.add(duty.ownedBy(Optional.empty())));
    List<String> peers = peers();
    members().filter(dead -> peers.contains(id) && !peers.contains(dead)
      && peers.get(Math.floorMod(dead.hashCode(), peers.size())).equals(id)).forEach(dead -> {
        changes.add(new Change.Inherit(dead));
        inheritedFrom = Optional.of(dead);
      });
    return changes;
  }

  private void tell() {
    List<String> peers = peers();
    List<Duty> waiting = waiting();
    if (!peers.equals(toldPeers) || !tried.containsAll(waiting) || inheritedFrom.isPresent()) {
      Optional<String> from = inheritedFrom.or(() -> waiting.stream().findAny().map(any -> id + " (earlier)"));
      inheritedFrom = Optional.empty();
      toldPeers = peers;
      tried.addAll(waiting);
      starting.addAll(waiting);
      telling = vertx.tell(peers, from, waiting.stream().map(Duty::verticle).toList())
        .onComplete(told -> starting.clear());
    }
  }

  private List<Duty> waiting() {
    return owned.stream().filter(duty -> mayRun(duty) && !deployed.containsKey(duty)).toList();
  }

  /** The listed nodes of this node's group; none while it is isolated. */
  private List<String> peers() {
    return node.cluster().isEmpty() ? List.of()
      : members().filter(member -> node.view().directory().node(member).isPresent()).toList();
  }

  private Stream<String> members() {
    return keysWith(HA_GROUPS, group);
  }

  private Stream<Duty> duties() {
    return keysWith(HA_OWNERS, id).map(Duty::new);
  }

  private Stream<String> keysWith(String name, String value) {
    return map(name).entrySet().stream().filter(entry -> entry.getValue().equals(value)).map(Map.Entry::getKey);
  }

  private Map<String, String> map(String name) {
    return node.view().directory().maps().getOrDefault(name, Map.of());
  }

  /** A clean close leaves nothing to inherit. Without a majority, the others take it for a death. */
  Future<?> resign() {
    return writing.transform(written -> {
      Stream.concat(duties(), unlisted.stream()).forEach(duty -> node.write(duty.ownedBy(Optional.empty())));
      return node.write(new Change.Put(HA_GROUPS, id, Optional.empty()));
    });
  }
}
