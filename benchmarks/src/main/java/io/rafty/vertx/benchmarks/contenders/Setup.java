package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.RaftOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The cluster that every contender has to build.
 *
 * @param network         true for the contender's own network over loopback, false for calls within the process
 * @param durable         true if every acknowledged command is synced to the disks of a majority
 * @param leases          true if reads may rely on clocks
 * @param compacted       false if the log is never compacted
 * @param electionTimeout the shortest wait of a follower in milliseconds, or 0 for the contender's own; where there
 *                        is a longest wait it is twice as long
 * @param roundTripMillis the simulated time of a round trip between servers, or 0 for none; only for rafty-vertx
 * @param ports           of loopback, one for each server
 * @param folder          for the files of all servers
 */
public record Setup(boolean network, boolean durable, boolean leases, boolean compacted, int electionTimeout,
                    int roundTripMillis, List<Integer> ports, Path folder) {

  public static final String HOST = "127.0.0.1";

  /** A setup with free ports, for as many servers. */
  public static Setup of(int nodes, boolean network, boolean durable, Path folder) {
    return new Setup(network, durable, false, true, 0, 0, freePorts(nodes), folder);
  }

  public Setup withLeases(boolean wanted) {
    return new Setup(network, durable, wanted, compacted, electionTimeout, roundTripMillis, ports, folder);
  }

  public Setup withElectionTimeout(int millis) {
    return new Setup(network, durable, leases, compacted, millis, roundTripMillis, ports, folder);
  }

  public Setup withRoundTrip(int millis) {
    return new Setup(network, durable, leases, compacted, electionTimeout, millis, ports, folder);
  }

  public Setup withoutCompaction() {
    return new Setup(network, durable, leases, false, electionTimeout, roundTripMillis, ports, folder);
  }

  public int nodes() {
    return ports.size();
  }

  /** A name for each server. */
  public static String id(int number) {
    return "n" + number;
  }

  public Path folderOf(int number) {
    return folder.resolve(id(number));
  }

  public List<String> addresses() {
    return ports.stream().map(port -> HOST + ":" + port).toList();
  }

  /** The default options of rafty-vertx for one of the servers. */
  public RaftOptions options(int number) {
    return new RaftOptions().setNodeId(id(number)).setHost(HOST).setPort(ports.get(number)).setPeers(addresses())
      .setDataFolder(folderOf(number).toString());
  }

  public JsonObject toJson() {
    return new JsonObject().put("network", network).put("durable", durable).put("leases", leases)
      .put("compacted", compacted).put("electionTimeout", electionTimeout).put("ports", new JsonArray(ports))
      .put("roundTripMillis", roundTripMillis).put("folder", folder.toString());
  }

  public static Setup of(JsonObject json) {
    List<Integer> ports = json.getJsonArray("ports").stream().map(Integer.class::cast).toList();
    return new Setup(json.getBoolean("network"), json.getBoolean("durable"), json.getBoolean("leases"),
      json.getBoolean("compacted"), json.getInteger("electionTimeout"), json.getInteger("roundTripMillis"), ports,
      Path.of(json.getString("folder")));
  }

  /** Free ports; all are held until the last is known, so that they differ. */
  public static List<Integer> freePorts(int count) {
    List<ServerSocket> held = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      List<Integer> ports = held.stream().map(ServerSocket::getLocalPort).toList();
      for (ServerSocket each : held) {
        each.close();
      }
      return ports;
    } catch (IOException e) {
      throw new UncheckedIOException("no free ports on loopback", e);
    }
  }
}
