package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.cluster.internal.ClusterNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The map that the HA manager of Vert.x gets in place of a shared one. On a shared map, it deploys a verticle first
 * and records that afterwards, and after a split it deploys again whatever it had. So {@link HighAvailability} decides
 * what runs where, and Vert.x only counts its quorum and deploys. What it writes here are its reports; what it reads
 * are its orders.
 */
public final class HaBridge extends AbstractMap<String, String> {

  public static final String MAP = "__vertx.haInfo";

  private static final String NAME = "verticle_name";
  private static final String OPTIONS = "options";

  private final VertxInternal application;
  private final Sidecar sidecar;
  private final String id;
  private final HighAvailability owner;
  private final NodeEvents events = new NodeEvents("rafty-failover");
  private volatile Optional<String> group = Optional.empty();
  private volatile List<String> peers = List.of();
  private volatile Map<String, String> order = Map.of();
  private volatile boolean closed;

  public HaBridge(Vertx application, Sidecar sidecar, ClusterNode node) {
    this.application = (VertxInternal) application;
    this.sidecar = sidecar;
    this.id = node.self().id();
    this.owner = new HighAvailability(node, this);
  }

  /** Compares options as this version of Vert.x writes them: the last owner may have had another. */
  static boolean isSame(JsonObject one, JsonObject other) {
    return one.getString(NAME).equals(other.getString(NAME)) && new DeploymentOptions(one.getJsonObject(OPTIONS))
      .toJson().equals(new DeploymentOptions(other.getJsonObject(OPTIONS)).toJson());
  }

  /** Takes the first listener after the first report, which is that of the HA manager. */
  public boolean takes(NodeListener listener) {
    if (group.isEmpty() || events.hasListener()) {
      return false;
    }
    events.listener(listener);
    sidecar.call(() -> Future.succeededFuture().andThen(there -> owner.watch()));
    return true;
  }

  /** The nodes for the HA manager, if the calling thread carries out an order. */
  public Optional<List<String>> nodes() {
    return events.nodes();
  }

  @Override
  public String put(String nodeId, String report) {
    JsonObject json = new JsonObject(report);
    if (group.isEmpty()) {
      group = Optional.of(json.getString("group"));
      peers = sidecar.await(() -> owner.enter(group.get()));
    } else if (!closed) {
      Map<String, JsonObject> verticles = json.getJsonArray("verticles").stream().map(JsonObject.class::cast)
        .collect(Collectors.toMap(each -> each.getString("dep_id"),
          each -> JsonObject.of(NAME, each.getValue(NAME), OPTIONS, each.getValue(OPTIONS))));
      sidecar.await(() -> owner.report(verticles));
    }
    return null;
  }

  /** Vert.x removes its own entry when it closes, and that of a failed node after a failover. */
  @Override
  public String remove(Object nodeId) {
    if (id.equals(nodeId)) {
      sidecar.await(() -> owner.resign().otherwiseEmpty());
    }
    return null;
  }

  @Override
  public Set<Map.Entry<String, String>> entrySet() {
    String member = entry(List.of());
    return (nodes().isPresent() ? order : peers.stream().collect(Collectors.toMap(peer -> peer, peer -> member)))
      .entrySet();
  }

  private String entry(List<JsonObject> verticles) {
    return JsonObject.of("group", group.orElse(""), "verticles", new JsonArray(verticles)).encode();
  }

  /**
   * Lets Vert.x count its quorum, and deploy the verticles of a failed node if it has one. It sees this node in the
   * place of each peer: the count is right, and it can choose no other heir.
   */
  public Future<Void> tell(List<String> newPeers, Optional<String> failed, List<JsonObject> verticles) {
    Map<String, String> entries = new HashMap<>();
    entries.put(id, entry(List.of()));
    failed.ifPresent(from -> entries.put(from, entry(verticles)));
    order = entries;
    peers = newPeers;
    return sidecar.back(events.report(failed.orElse(""), false, Collections.nCopies(newPeers.size(), id)));
  }

  /** Keeps Vert.x from deploying the remaining verticles of the current order. */
  void abortFailover() {
    events.interrupt();
  }

  Set<String> deployments() {
    return application.deploymentIDs();
  }

  /** Undeploys without a report. Succeeds with false if Vert.x was first, for lack of its quorum. */
  public Future<Boolean> undeploy(String deployment) {
    return sidecar.back(Future.future(done -> sidecar.answer(() -> {
      boolean known = isDeployed(deployment);
      Future<Void> stopped = application.deploymentManager().undeploy(deployment);
      // If the verticle's own stop has failed at once, the deployment was there before, and is gone now.
      boolean refused = stopped.failed() && (!known || isDeployed(deployment));
      stopped.onComplete(over -> done.complete(!refused));
    })));
  }

  private boolean isDeployed(String deployment) {
    return application.deploymentManager().deployment(deployment) != null;
  }

  /** A closing node must not inherit. */
  public boolean isOpen() {
    return !closed && !Sidecar.isClosing(application);
  }

  /** Called on the node's thread. */
  public void close() {
    closed = true;
    events.close();
  }
}
