package io.rafty.vertx.cluster.internal.vertx;

import static io.rafty.vertx.cluster.internal.directory.Directory.HA_GROUPS;
import static io.rafty.vertx.cluster.internal.directory.Directory.HA_OWNERS;

import io.rafty.vertx.cluster.ClusterException;
import io.rafty.vertx.cluster.internal.ClusterNode;
import io.rafty.vertx.cluster.internal.directory.Change;
import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs each HA verticle on one node. The directory names the owner of every verticle, and a node runs what it owns
 * while it has a majority. So the log decides between an heir and a node that returns, and between two heirs.
 * All methods are called on the node's thread.
 */
final class HighAvailability {

  /** What this node has yet to tell the directory about a verticle. */
  private enum Pending {
    NOTHING,
    /** The verticle is this node's, but not in the directory yet. */
    LISTING,
    /** It is no longer wanted, but perhaps still in the directory. */
    WITHDRAWAL
  }

  /** A verticle that some node must run, and all that this node knows of it. */
  private static final class Duty {

    /** A unique word, a space, and the name and options in JSON. Unlike a deployment id, the same on every node. */
    private final String key;
    /** The directory names this node as its owner. */
    private boolean owned;
    private Pending pending = Pending.NOTHING;
    /** Without its quorum, Vert.x undeploys verticles, and later deploys them again: they keep this id meanwhile. */
    private Optional<String> deployment = Optional.empty();
    /** Vert.x is deploying it. */
    private boolean starting;
    private boolean stopping;
    /** It did not start, and is tried again when the group changes. */
    private boolean tried;

    Duty(String key) {
      this.key = key;
    }

    JsonObject verticle() {
      return new JsonObject(key.substring(key.indexOf(' ') + 1));
    }

    Change.Put ownedBy(Optional<String> nodeId) {
      return new Change.Put(HA_OWNERS, key, nodeId);
    }

    boolean isDeployedOutside(Set<String> deployments) {
      return deployment.isPresent() && !deployments.contains(deployment.get());
    }

    boolean concernsThisNode() {
      return owned || pending != Pending.NOTHING || deployment.isPresent() || starting || stopping;
    }
  }

  private final ClusterNode node;
  private final String id;
  private final Host host;
  private final HaBridge vertx;
  private final Map<String, Duty> duties = new HashMap<>();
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
    for (Duty duty : duties(each -> each.isDeployedOutside(reported))) {
      duty.deployment = Optional.empty();
      duty.pending = Pending.WITHDRAWAL;
      steps.add(node.write(duty.ownedBy(Optional.empty())).otherwiseEmpty());
    }
    reported.stream().filter(deployment -> !before.contains(deployment)).forEach(deployment -> steps.add(
      expected(verticles.get(deployment)).map(duty -> resumed(duty, deployment))
        .orElseGet(() -> added(deployment + " " + verticles.get(deployment).encode(), deployment))));
    return Future.all(steps);
  }

  /** Vert.x does not say why it has deployed a verticle, but two with the same name and options are as good. */
  private Optional<Duty> expected(JsonObject verticle) {
    Set<String> running = vertx.deployments();
    List<Duty> awaitingQuorum = duties(duty -> !duty.stopping && duty.isDeployedOutside(running));
    return Stream.of(duties(duty -> duty.starting), awaitingQuorum, waiting()).flatMap(List::stream)
      .filter(duty -> HaBridge.isSame(duty.verticle(), verticle)).findFirst();
  }

  private Future<Void> resumed(Duty duty, String deployment) {
    boolean failover = duty.starting;
    duty.starting = false;
    duty.tried = false;
    duty.deployment = Optional.of(deployment);
    review();
    if (mayRun(duty)) {
      return Future.succeededFuture();
    }
    if (failover) {
      duties.values().forEach(each -> each.tried = false);
      vertx.abortFailover();
    }
    return Future.failedFuture(new ClusterException(ClusterException.Reason.NO_MAJORITY, "HA deployment " + deployment
      + " was rolled back, because this node was isolated: the cluster runs the verticle on the side that has a"
      + " quorum"));
  }

  private Future<Void> added(String key, String deployment) {
    Duty duty = duty(key);
    duty.deployment = Optional.of(deployment);
    duty.pending = Pending.LISTING;
    Future<Void> listed = node.cluster().isPresent() ? node.write(duty.ownedBy(Optional.of(id)))
      : Future.failedFuture(new ClusterException(ClusterException.Reason.NO_MAJORITY, "HA deployment " + deployment
      + " was rolled back: " + node.overview().trouble()));
    return listed.onFailure(failure -> {
      // by its key, since it may have been undeployed and forgotten meanwhile
      duty(key).pending = Pending.WITHDRAWAL;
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
    if (writing.isComplete() && telling.isComplete()
      && (duties(duty -> duty.stopping).isEmpty() || node.cluster().isPresent())) {
      tell();
    }
  }

  private void readOwners(ClusterId current) {
    Map<String, String> owners = map(HA_OWNERS);
    if (!cluster.equals(Optional.of(current))) {
      // After a merge, a verticle is missing because this cluster never had it, and not because an heir undeployed it.
      duties(duty -> duty.owned && duty.pending == Pending.NOTHING).forEach(duty -> duty.pending = Pending.LISTING);
      cluster = Optional.of(current);
    }
    keysWith(HA_OWNERS, id).forEach(this::duty);
    for (Duty duty : duties.values()) {
      if (duty.pending == (owners.containsKey(duty.key) ? Pending.LISTING : Pending.WITHDRAWAL)) {
        duty.pending = Pending.NOTHING;
      }
      duty.owned = id.equals(owners.get(duty.key));
      duty.tried &= duty.owned;
    }
    duties.values().removeIf(duty -> !duty.concernsThisNode());
  }

  private boolean mayRun(Duty duty) {
    return node.cluster().isPresent() && switch (duty.pending) {
      case NOTHING -> duty.owned;
      case LISTING -> true;
      case WITHDRAWAL -> false;
    };
  }

  private void stopForbidden() {
    for (Duty duty : duties(each -> !mayRun(each) && !each.stopping)) {
      duty.deployment.filter(vertx.deployments()::contains).ifPresent(deployment -> {
        host.log(Env.Level.INFO, "HA deployment " + deployment + " is undeployed, because this node "
          + (node.cluster().isPresent() ? "does not own it" : "has no quorum, or cannot rule out a split brain"));
        duty.stopping = true;
        vertx.undeploy(deployment).onSuccess(byThisCall -> {
          duty.stopping = false;
          if (byThisCall) {
            duty.deployment = Optional.empty();
          }
        });
      });
    }
  }

  private List<Change> due() {
    List<Change> changes = new ArrayList<>();
    if (!map(HA_GROUPS).containsKey(id)) {
      changes.add(new Change.Put(HA_GROUPS, id, Optional.of(group)));
    }
    duties(duty -> duty.pending == Pending.LISTING).forEach(duty -> changes.add(duty.ownedBy(Optional.of(id))));
    duties(duty -> duty.pending == Pending.WITHDRAWAL).forEach(duty -> changes.add(duty.ownedBy(Optional.empty())));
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
    if (!peers.equals(toldPeers) || waiting.stream().anyMatch(duty -> !duty.tried) || inheritedFrom.isPresent()) {
      Optional<String> from = inheritedFrom.or(() -> waiting.stream().findAny().map(any -> id + " (earlier)"));
      inheritedFrom = Optional.empty();
      toldPeers = peers;
      for (Duty duty : waiting) {
        duty.tried = true;
        duty.starting = true;
      }
      telling = vertx.tell(peers, from, waiting.stream().map(Duty::verticle).toList())
        .onComplete(told -> waiting.forEach(duty -> duty.starting = false));
    }
  }

  private List<Duty> waiting() {
    return duties(duty -> duty.owned && mayRun(duty) && duty.deployment.isEmpty());
  }

  private Duty duty(String key) {
    return duties.computeIfAbsent(key, Duty::new);
  }

  private List<Duty> duties(Predicate<Duty> which) {
    return duties.values().stream().filter(which).toList();
  }

  /** The listed nodes of this node's group; none while it is isolated. */
  private List<String> peers() {
    return node.cluster().isEmpty() ? List.of()
      : members().filter(member -> node.view().directory().node(member).isPresent()).toList();
  }

  private Stream<String> members() {
    return keysWith(HA_GROUPS, group);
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
      Stream.concat(keysWith(HA_OWNERS, id).map(Duty::new), duties(duty -> duty.pending == Pending.LISTING).stream())
        .forEach(duty -> node.write(duty.ownedBy(Optional.empty())));
      return node.write(new Change.Put(HA_GROUPS, id, Optional.empty()));
    });
  }
}
