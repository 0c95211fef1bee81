package io.rafty.vertx.sim;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The clients of an {@link OperatorRun}. They remember each command that was acknowledged, and by which cluster. */
final class Receipts {

  private final SimCluster cluster;
  private final Map<String, String> owed = new LinkedHashMap<>();
  private final Set<String> wanted = new HashSet<>();
  private int sent;
  private int lastServed = -1;

  Receipts(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** Sends a new command to a server. */
  void send(SimServer server) {
    int number = sent++;
    String command = "command-" + number;
    cluster.request(server.id(), command + Application.PADDING).onSuccess(result -> {
      String clusterId = server.state().configuration().clusterId();
      owed.put(command, clusterId);
      lastServed = isWanted(clusterId) ? Math.max(lastServed, number) : lastServed;
    });
  }

  /** Sends a new command to each running server. */
  void sendToAll() {
    cluster.servers().stream().filter(SimServer::running).toList().forEach(this::send);
  }

  int sent() {
    return sent;
  }

  /**
   * True if a cluster that the operator wants to keep has acknowledged a command that was sent after the first
   * {@code commands} commands.
   */
  boolean servedAfter(int commands) {
    return lastServed >= commands;
  }

  /** True if the operator wants to keep that cluster: it was neither created by mistake nor replaced on purpose. */
  boolean isWanted(String clusterId) {
    return wanted.contains(clusterId);
  }

  boolean hasAnyOf(String clusterId) {
    return owed.containsValue(clusterId);
  }

  /** The acknowledged commands that the wanted cluster must have now, and that a backup must therefore contain. */
  Map<String, String> owed() {
    Map<String, String> now = new LinkedHashMap<>(owed);
    now.replaceAll((command, clusterId) -> "a backup");
    return now;
  }

  /**
   * Records that the operator starts over with one of these clusters and the given commands, and accepts the loss of
   * all other commands.
   */
  void beginWith(Collection<String> clusterIds, Map<String, String> commands) {
    wanted.clear();
    wanted.addAll(clusterIds);
    owed.clear();
    owed.putAll(commands);
  }

  /**
   * Records that the operator gives up this cluster's commands, after being told that the cluster may have commands of
   * its own.
   */
  void giveUp(String clusterId) {
    wanted.remove(clusterId);
    owed.values().removeIf(clusterId::equals);
  }

  /** The acknowledged commands that a state lacks. */
  List<String> missingIn(Collection<String> state) {
    Set<String> present = new HashSet<>(state);
    return owed.keySet().stream().filter(command -> !present.contains(command)).toList();
  }
}
