package io.rafty.vertx.cluster;

import static io.rafty.vertx.internal.options.OptionBounds.require;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.options.HostNames;
import io.rafty.vertx.internal.options.OptionTable;
import io.rafty.vertx.shared.SharedDataOptions;
import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;

/** The options of a {@link RaftClusterManager}. By default, the nodes on this machine form a cluster. */
@DataObject
public final class RaftClusterOptions {

  /** Default of {@link #getClusterName()}. */
  public static final String DEFAULT_CLUSTER_NAME = "default";

  /** Default of {@link #getPort()}. */
  public static final int DEFAULT_PORT = 7700;

  /** Default of {@link #getPublicPort()}. */
  public static final int DEFAULT_PUBLIC_PORT = 0;

  /** Default of {@link #getLoopbackPorts()}. */
  public static final int DEFAULT_LOOPBACK_PORTS = 16;

  /** Default of {@link #getExpectedNodes()}. */
  public static final int DEFAULT_EXPECTED_NODES = 0;

  /** Default of {@link #getMaxVoters()}. */
  public static final int DEFAULT_MAX_VOTERS = 5;

  /** Default of {@link #getNodeTimeout()}. */
  public static final long DEFAULT_NODE_TIMEOUT = 5000;

  /** Default of {@link #getJoinTimeout()}. */
  public static final long DEFAULT_JOIN_TIMEOUT = 60_000;

  /** Default of {@link #getLeaveTimeout()}. */
  public static final long DEFAULT_LEAVE_TIMEOUT = 5000;

  /** Default of {@link #getOnLostMajority()}. */
  public static final OnLostMajority DEFAULT_ON_LOST_MAJORITY = OnLostMajority.WAIT;

  /** Default of {@link #getEraseWithin()}. */
  public static final long DEFAULT_ERASE_WITHIN = 0;

  private static final String NAME = "[\\w.-]*";
  private static final String IPV6 = "(\\p{XDigit}*:){2,7}[\\p{XDigit}.]*";

  private String clusterName = DEFAULT_CLUSTER_NAME;
  private String dns = "";
  private List<String> peers = List.of();
  private List<String> deadNodes = List.of();
  private String host = "";
  private String publicHost = "";
  private int port = DEFAULT_PORT;
  private int publicPort = DEFAULT_PUBLIC_PORT;
  private int loopbackPorts = DEFAULT_LOOPBACK_PORTS;
  private int expectedNodes = DEFAULT_EXPECTED_NODES;
  private int maxVoters = DEFAULT_MAX_VOTERS;
  private String zone = "";
  private long nodeTimeout = DEFAULT_NODE_TIMEOUT;
  private long joinTimeout = DEFAULT_JOIN_TIMEOUT;
  private long leaveTimeout = DEFAULT_LEAVE_TIMEOUT;
  private OnLostMajority onLostMajority = DEFAULT_ON_LOST_MAJORITY;
  private String dataFolder = "";
  private long eraseWithin = DEFAULT_ERASE_WITHIN;
  private SharedDataOptions sharedData = new SharedDataOptions();
  private SecurityOptions security = new SecurityOptions();

  /** Options with every default. */
  public RaftClusterOptions() {
  }

  /** A copy. */
  public RaftClusterOptions(RaftClusterOptions other) {
    fill(other, new JsonObject());
  }

  /**
   * Options from JSON, with the names of the setters and durations such as {@code "10s"}.
   *
   * @throws IllegalArgumentException if an option is unknown or has the wrong type; the message names it
   */
  public RaftClusterOptions(JsonObject json) {
    fill(this, json);
  }

  /** All options, including defaults. */
  public JsonObject toJson() {
    return table().toJson();
  }

  /** Checks all options. An {@link IllegalArgumentException} names the wrong one, and what is allowed. */
  public RaftClusterOptions validate() {
    require(dns.isEmpty() || peers.isEmpty(), "peers", peers, "none if option 'dns' is set");
    require(dns.matches(NAME), "dns", "'" + dns + "'", "one name without a port, such as app.default.svc");
    require(peers.stream().allMatch(peer -> peer.matches("(" + NAME + "|\\[" + IPV6 + "]):\\d+")), "peers",
      new JsonArray(peers), "a list with one host:port in each item, such as [\"a:7700\",\"b:7700\"]");
    peers.forEach(PeerAddress::parse);
    require(deadNodes.stream().allMatch(id -> id.matches("[\\w-]+")), "deadNodes", new JsonArray(deadNodes),
      "the node ids from the message of a waiting node, and no addresses");
    requireHost("host", host);
    requireHost("publicHost", publicHost);
    require(!HostNames.isAllInterfaces(publicHost), "publicHost", "'" + publicHost + "'",
      "a host that others can reach");
    table().check();
    require(publicPort == 0 || !dns.isEmpty() || !peers.isEmpty(), "publicPort", publicPort,
      "0 unless option 'dns' or 'peers' is set");
    require(maxVoters > 0 && maxVoters % 2 == 1, "maxVoters", maxVoters, "an odd number, such as 3, 5 or 7");
    sharedData.validate();
    // what the Raft nodes get as it is
    new RaftOptions().setNodeId("any").setHost(host).setPort(port).setSecurity(security).setMaxVoters(maxVoters)
      .setZone(zone).setEraseWithin(eraseWithin)
      .validate();
    return this;
  }

  OptionTable table() {
    return new RaftClusterOptions().fill(this, new JsonObject());
  }

  /** Sets each option to its value in {@code json}, or else to that in {@code from}. */
  private OptionTable fill(RaftClusterOptions from, JsonObject json) {
    OptionTable table = OptionTable.of("", json);
    clusterName = table.text("clusterName", from.clusterName);
    dns = table.text("dns", from.dns);
    host = table.text("host", from.host);
    publicHost = table.text("publicHost", from.publicHost);
    port = table.integer("port", from.port, from.peers.isEmpty() ? 1 : 0, 65_535);
    publicPort = table.integer("publicPort", from.publicPort, 0, 65_535);
    int mostPorts = from.dns.isEmpty() && from.peers.isEmpty() ? Math.min(1000, 65_536 - port) : 1000;
    loopbackPorts = table.integer("loopbackPorts", from.loopbackPorts, 1, mostPorts);
    int mostNodes = from.peers.isEmpty() ? 1000 : from.peers.size();
    expectedNodes = table.integer("expectedNodes", from.expectedNodes, 0, mostNodes);
    maxVoters = table.integer("maxVoters", from.maxVoters);
    zone = table.text("zone", from.zone);
    nodeTimeout = table.millis("nodeTimeout", from.nodeTimeout, 500, 3_600_000);
    joinTimeout = table.millis("joinTimeout", from.joinTimeout, 1, Integer.MAX_VALUE);
    leaveTimeout = table.millis("leaveTimeout", from.leaveTimeout, 10, 3_600_000);
    onLostMajority = table.choice("onLostMajority", from.onLostMajority, List.of(OnLostMajority.values()));
    dataFolder = table.text("dataFolder", from.dataFolder);
    eraseWithin = table.millis("eraseWithin", from.eraseWithin, 0, 1L << 40);
    peers = table.texts("peers", from.peers);
    deadNodes = table.texts("deadNodes", from.deadNodes);
    sharedData = table.nested("sharedData", from.sharedData, SharedDataOptions::new, SharedDataOptions::new,
      SharedDataOptions::toJson);
    security = table.nested("security", from.security, SecurityOptions::new, SecurityOptions::new,
      SecurityOptions::toJson);
    return table.end();
  }

  private static void requireHost(String option, String value) {
    require(value.matches(NAME + "|" + IPV6), option, "'" + value + "'", "a host name or IP address without a port");
  }

  /**
   * The name of the cluster. Nodes with another name are ignored. With the default name, a node also ignores nodes with
   * another DNS name, and may ignore nodes of another program on this machine that runs tests or has a data folder.
   */
  public String getClusterName() {
    return clusterName;
  }

  /** Sets {@link #getClusterName()}. */
  public RaftClusterOptions setClusterName(String clusterName) {
    this.clusterName = Objects.requireNonNull(clusterName, "clusterName");
    return this;
  }

  /**
   * A DNS name that has the IP address of every node, such as that of a headless Service. All nodes must have the same
   * port.
   */
  public String getDns() {
    return dns;
  }

  /** Sets {@link #getDns()}. */
  public RaftClusterOptions setDns(String dns) {
    this.dns = Objects.requireNonNull(dns, "dns");
    return this;
  }

  /**
   * Addresses of nodes, {@code host:port} each, instead of a DNS name. Other nodes can join while one of these runs.
   */
  public List<String> getPeers() {
    return peers;
  }

  /** Sets {@link #getPeers()}. */
  public RaftClusterOptions setPeers(List<String> peers) {
    this.peers = List.copyOf(peers);
    return this;
  }

  /**
   * The ids of lost nodes for which new nodes must not wait, from the message of a node that cannot start. Make sure
   * that those nodes have stopped. Each process has its own id, so the list never covers a later node.
   */
  public List<String> getDeadNodes() {
    return deadNodes;
  }

  /** Sets {@link #getDeadNodes()}. */
  public RaftClusterOptions setDeadNodes(List<String> deadNodes) {
    this.deadNodes = List.copyOf(deadNodes);
    return this;
  }

  /**
   * The host name or IP address to listen on. By default all interfaces, or the loopback if there is neither a DNS name
   * nor a peer.
   */
  public String getHost() {
    return host;
  }

  /** Sets {@link #getHost()}. */
  public RaftClusterOptions setHost(String host) {
    this.host = Objects.requireNonNull(host, "host");
    return this;
  }

  /**
   * The host name or IP address at which other nodes reach this node. By default {@link #getHost()}, if that names one
   * interface; otherwise the node detects its address.
   */
  public String getPublicHost() {
    return publicHost;
  }

  /** Sets {@link #getPublicHost()}. */
  public RaftClusterOptions setPublicHost(String publicHost) {
    this.publicHost = Objects.requireNonNull(publicHost, "publicHost");
    return this;
  }

  /** The port to listen on. The event bus has a port of its own. */
  public int getPort() {
    return port;
  }

  /** Sets {@link #getPort()}. */
  public RaftClusterOptions setPort(int port) {
    this.port = port;
    return this;
  }

  /**
   * The port at which other nodes reach this node, if it is published under another number; with {@code dns}, that of
   * all nodes. With 0, it is {@link #getPort()}, unless the node finds itself in {@code peers} at its public host.
   */
  public int getPublicPort() {
    return publicPort;
  }

  /** Sets {@link #getPublicPort()}. */
  public RaftClusterOptions setPublicPort(int publicPort) {
    this.publicPort = publicPort;
    return this;
  }

  /** Without a DNS name and peers: how many ports, from {@link #getPort()} on, the nodes on this machine use. */
  public int getLoopbackPorts() {
    return loopbackPorts;
  }

  /** Sets {@link #getLoopbackPorts()}. */
  public RaftClusterOptions setLoopbackPorts(int loopbackPorts) {
    this.loopbackPorts = loopbackPorts;
    return this;
  }

  /**
   * How many nodes must find each other to bootstrap. Set it to more than half of all nodes. With 0, new nodes must
   * outnumber the unreachable addresses; with 1, a node starts alone; with more and {@code dns}, the unreachable
   * addresses must be fewer than this. Unless it is 0 with {@code dns}, a new cluster starts shared data and HA despite
   * unreachable addresses after half of {@code joinTimeout}.
   *
   * <p>Unless it is 1, new nodes wait while an address in {@code dns} or {@code peers} denies access.
   */
  public int getExpectedNodes() {
    return expectedNodes;
  }

  /** Sets {@link #getExpectedNodes()}. */
  public RaftClusterOptions setExpectedNodes(int expectedNodes) {
    this.expectedNodes = expectedNodes;
    return this;
  }

  /** The maximum number of voters, which must be odd. Fewer than half of them may die at the same time. */
  public int getMaxVoters() {
    return maxVoters;
  }

  /** Sets {@link #getMaxVoters()}. */
  public RaftClusterOptions setMaxVoters(int maxVoters) {
    this.maxVoters = maxVoters;
    return this;
  }

  /** The node's failure domain, such as an availability zone. Voters are spread across zones if possible. */
  public String getZone() {
    return zone;
  }

  /** Sets {@link #getZone()}. */
  public RaftClusterOptions setZone(String zone) {
    this.zone = Objects.requireNonNull(zone, "zone");
    return this;
  }

  /**
   * Milliseconds after which an unreachable node is considered dead. The heartbeat interval and the election timeouts
   * are derived from it, so use the same value on all nodes.
   */
  public long getNodeTimeout() {
    return nodeTimeout;
  }

  /** Sets {@link #getNodeTimeout()}. */
  public RaftClusterOptions setNodeTimeout(long nodeTimeout) {
    this.nodeTimeout = nodeTimeout;
    return this;
  }

  /**
   * Milliseconds after which the start fails if the node has not joined a cluster. For at least half of this time, a
   * discovered address that does not respond prevents a new cluster from using shared data and HA.
   */
  public long getJoinTimeout() {
    return joinTimeout;
  }

  /** Sets {@link #getJoinTimeout()}. */
  public RaftClusterOptions setJoinTimeout(long joinTimeout) {
    this.joinTimeout = joinTimeout;
    return this;
  }

  /** The maximum time, in milliseconds, that a closing node takes to notify the others and to hand over its vote. */
  public long getLeaveTimeout() {
    return leaveTimeout;
  }

  /** Sets {@link #getLeaveTimeout()}. */
  public RaftClusterOptions setLeaveTimeout(long leaveTimeout) {
    this.leaveTimeout = leaveTimeout;
    return this;
  }

  /** What the node does without a quorum. Use the same value on all nodes. */
  public OnLostMajority getOnLostMajority() {
    return onLostMajority;
  }

  /** Sets {@link #getOnLostMajority()}. */
  public RaftClusterOptions setOnLostMajority(OnLostMajority onLostMajority) {
    this.onLostMajority = Objects.requireNonNull(onLostMajority, "onLostMajority");
    return this;
  }

  /**
   * A folder in which maps and counters survive a stop of all nodes; set it on all nodes or on none. By default nothing
   * is written to disk.
   */
  public String getDataFolder() {
    return dataFolder;
  }

  /** Sets {@link #getDataFolder()}. */
  public RaftClusterOptions setDataFolder(String dataFolder) {
    this.dataFolder = Objects.requireNonNull(dataFolder, "dataFolder");
    return this;
  }

  /** Milliseconds within which deleted values leave the data folder, at least 20 minutes; 0 for no limit. */
  public long getEraseWithin() {
    return eraseWithin;
  }

  /** Sets {@link #getEraseWithin()}. */
  public RaftClusterOptions setEraseWithin(long eraseWithin) {
    this.eraseWithin = eraseWithin;
    return this;
  }

  /**
   * The leases of locks, and the limits of maps.
   *
   * <p>Each node also limits its calls on maps and counters that are in progress. Further calls wait in a queue. If
   * that is full, or no call succeeds for 10 s, they fail with {@code OVERLOADED}, or with {@code NO_MAJORITY} during
   * an outage, and change nothing. While too many responses wait for busy callers, calls on large values fail with
   * {@code OVERLOADED}. So do {@code keys}, {@code values} and {@code entries} on a large map if the caller's context
   * is blocked for 10 s.
   */
  public SharedDataOptions getSharedData() {
    return sharedData;
  }

  /** Sets {@link #getSharedData()}. */
  public RaftClusterOptions setSharedData(SharedDataOptions sharedData) {
    this.sharedData = Objects.requireNonNull(sharedData, "sharedData");
    return this;
  }

  /** TLS and secrets for the port. The event bus has options of its own. */
  public SecurityOptions getSecurity() {
    return security;
  }

  /** Sets {@link #getSecurity()}. */
  public RaftClusterOptions setSecurity(SecurityOptions security) {
    this.security = Objects.requireNonNull(security, "security");
    return this;
  }
}
