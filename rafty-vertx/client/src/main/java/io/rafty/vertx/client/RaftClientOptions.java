package io.rafty.vertx.client;

import static io.rafty.vertx.internal.options.OptionBounds.require;

import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.options.OptionTable;
import io.rafty.vertx.internal.options.VertxVersion;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;

/**
 * The options of a {@link RaftClient}. Times are in milliseconds. Nothing is checked until {@link #validate()}, which
 * {@link RaftClient#create} calls: so the order of the setters does not matter.
 */
@DataObject
public final class RaftClientOptions {

  /** Default of {@link #getRequestTimeout()}. */
  public static final long DEFAULT_REQUEST_TIMEOUT = 10_000;

  /** Default of {@link #getAttemptTimeout()}. */
  public static final long DEFAULT_ATTEMPT_TIMEOUT = 3_000;

  /** Default of {@link #getInitialBackoff()}. */
  public static final long DEFAULT_INITIAL_BACKOFF = 50;

  /** Default of {@link #getMaxBackoff()}. */
  public static final long DEFAULT_MAX_BACKOFF = 1_000;

  /** Default of {@link #getMaxConcurrentRequests()}. */
  public static final int DEFAULT_MAX_CONCURRENT_REQUESTS = 1024;

  /** Default of {@link #getMaxAnswerBytes()}. */
  public static final int DEFAULT_MAX_ANSWER_BYTES = 16 << 20;

  /** Default of {@link #getConnectionsPerServer()}. */
  public static final int DEFAULT_CONNECTIONS_PER_SERVER = 32;

  /** Default of {@link #isDiscovery()}. */
  public static final boolean DEFAULT_DISCOVERY = true;

  /** Default of {@link #getRefreshInterval()}. */
  public static final long DEFAULT_REFRESH_INTERVAL = 10_000;

  private static final long HOUR = 3_600_000;

  {
    VertxVersion.requireFive();
  }

  private List<String> servers = List.of();
  private String group = "";
  private String clusterId = "";
  private long requestTimeout = DEFAULT_REQUEST_TIMEOUT;
  private long attemptTimeout = DEFAULT_ATTEMPT_TIMEOUT;
  private long initialBackoff = DEFAULT_INITIAL_BACKOFF;
  private long maxBackoff = DEFAULT_MAX_BACKOFF;
  private int maxConcurrentRequests = DEFAULT_MAX_CONCURRENT_REQUESTS;
  private int maxAnswerBytes = DEFAULT_MAX_ANSWER_BYTES;
  private int connectionsPerServer = DEFAULT_CONNECTIONS_PER_SERVER;
  private boolean discovery = DEFAULT_DISCOVERY;
  private long refreshInterval = DEFAULT_REFRESH_INTERVAL;
  private String bearerToken = "";
  private HttpClientOptions http = new HttpClientOptions();

  /** Creates default options. Only {@link #setServers} must be called. */
  public RaftClientOptions() {
  }

  /** A copy. */
  public RaftClientOptions(RaftClientOptions other) {
    fill(other, new JsonObject());
  }

  /**
   * Options from JSON, with the names of the setters, durations such as {@code "500ms"} and sizes such as {@code
   * "16MB"}.
   *
   * @throws IllegalArgumentException if an option is unknown or has the wrong type; the message names it
   */
  public RaftClientOptions(JsonObject json) {
    fill(this, json);
  }

  /**
   * All options, including defaults and secrets: the token, and the passwords of keys and proxies in {@code http}. Do
   * not log them.
   */
  public JsonObject toJson() {
    return table().toJson();
  }

  /**
   * Checks every option.
   *
   * @throws IllegalArgumentException if an option is not valid; the message names it, its value and what is allowed
   */
  public RaftClientOptions validate() {
    require(!servers.isEmpty(), "servers", "empty", "at least one address, such as localhost:8081");
    servers.forEach(PeerAddress::parse);
    if (!group.isEmpty()) {
      GroupName.check(group);
    }
    require(clusterId.isEmpty() || KnownCluster.isClusterId(clusterId), "clusterId", clusterId,
      "the clusterId that a server reports at /status");
    table().check();
    checkToken(bearerToken);
    return this;
  }

  OptionTable table() {
    return new RaftClientOptions().fill(this, new JsonObject());
  }

  /** Sets each option to its value in {@code json}, or else to that in {@code from}. */
  private OptionTable fill(RaftClientOptions from, JsonObject json) {
    OptionTable table = OptionTable.secret("", json);
    servers = table.texts("servers", from.servers);
    group = table.text("group", from.group);
    clusterId = table.text("clusterId", from.clusterId);
    requestTimeout = table.millis("requestTimeout", from.requestTimeout, 1, HOUR);
    attemptTimeout = table.millis("attemptTimeout", from.attemptTimeout, 1, HOUR);
    initialBackoff = table.millis("initialBackoff", from.initialBackoff, 1, HOUR);
    maxBackoff = table.millis("maxBackoff", from.maxBackoff, initialBackoff, HOUR);
    maxConcurrentRequests = table.integer("maxConcurrentRequests", from.maxConcurrentRequests, 1, 1 << 20);
    maxAnswerBytes = table.intBytes("maxAnswerBytes", from.maxAnswerBytes, 1, 1 << 30);
    connectionsPerServer = table.integer("connectionsPerServer", from.connectionsPerServer, 1, 1 << 16);
    discovery = table.flag("discovery", from.discovery);
    refreshInterval = table.millis("refreshInterval", from.refreshInterval, 1, HOUR);
    bearerToken = table.text("bearerToken", from.bearerToken);
    http = table.nested("http", from.http, VertxOptionsCheck::readHttp, HttpClientOptions::new,
      HttpClientOptions::toJson);
    return table.end();
  }

  static void checkToken(String token) {
    require(token.chars().allMatch(letter -> letter >= ' ' && letter < 0x7f), "bearerToken", "not shown here",
      "printable ASCII characters");
  }

  /**
   * Addresses of some servers of the cluster: {@code host:port}, followed by the path if the routes are mounted under
   * one. Required. While {@link #isDiscovery()} is on, one reachable server is enough.
   */
  public List<String> getServers() {
    return servers;
  }

  /** Sets {@link #getServers()}. */
  public RaftClientOptions setServers(List<String> servers) {
    this.servers = List.copyOf(servers);
    return this;
  }

  /** The group to use, if the servers have several groups; otherwise empty. */
  public String getGroup() {
    return group;
  }

  /** Sets {@link #getGroup()}. */
  public RaftClientOptions setGroup(String group) {
    this.group = Objects.requireNonNull(group);
    return this;
  }

  /**
   * The id of the cluster to use: the {@code clusterId} in the status of its servers; empty for the cluster of the
   * first server that responds. The client sends no commands or queries to servers of another cluster.
   */
  public String getClusterId() {
    return clusterId;
  }

  /** Sets {@link #getClusterId()}. */
  public RaftClientOptions setClusterId(String clusterId) {
    this.clusterId = Objects.requireNonNull(clusterId);
    return this;
  }

  /**
   * How long a request may take in total, unless {@code RaftClient.within} says otherwise. It must be shorter than the
   * servers' {@link io.rafty.vertx.RaftOptions#getSessionTimeout()}, because they recognize a repeated command only for
   * that long.
   */
  public long getRequestTimeout() {
    return requestTimeout;
  }

  /** Sets {@link #getRequestTimeout()}. */
  public RaftClientOptions setRequestTimeout(long requestTimeout) {
    this.requestTimeout = requestTimeout;
    return this;
  }

  /** How long one server may take to respond before the client tries another server. */
  public long getAttemptTimeout() {
    return attemptTimeout;
  }

  /** Sets {@link #getAttemptTimeout()}. */
  public RaftClientOptions setAttemptTimeout(long attemptTimeout) {
    this.attemptTimeout = attemptTimeout;
    return this;
  }

  /** The maximum wait after the first failure. It doubles with each further failure; the actual wait is random. */
  public long getInitialBackoff() {
    return initialBackoff;
  }

  /** Sets {@link #getInitialBackoff()}. */
  public RaftClientOptions setInitialBackoff(long initialBackoff) {
    this.initialBackoff = initialBackoff;
    return this;
  }

  /** The maximum wait after a failure, unless a server asks for a longer wait. */
  public long getMaxBackoff() {
    return maxBackoff;
  }

  /** Sets {@link #getMaxBackoff()}. */
  public RaftClientOptions setMaxBackoff(long maxBackoff) {
    this.maxBackoff = maxBackoff;
    return this;
  }

  /**
   * The maximum number of requests in progress. Further requests are rejected immediately.
   *
   * <p>A stream lets all of them reach the server at once. If the state machine needs longer than {@code
   * attemptTimeout} for that many commands, lower this limit or raise {@code attemptTimeout}, or the client retries
   * needlessly.
   */
  public int getMaxConcurrentRequests() {
    return maxConcurrentRequests;
  }

  /** Sets {@link #getMaxConcurrentRequests()}. */
  public RaftClientOptions setMaxConcurrentRequests(int maxConcurrentRequests) {
    this.maxConcurrentRequests = maxConcurrentRequests;
    return this;
  }

  /** The maximum size of a response that the client accepts. */
  public int getMaxAnswerBytes() {
    return maxAnswerBytes;
  }

  /** Sets {@link #getMaxAnswerBytes()}. */
  public RaftClientOptions setMaxAnswerBytes(int maxAnswerBytes) {
    this.maxAnswerBytes = maxAnswerBytes;
    return this;
  }

  /**
   * The maximum number of HTTP/1.1 connections to each server. Streams use at most half of them, so none if this is 1.
   */
  public int getConnectionsPerServer() {
    return connectionsPerServer;
  }

  /** Sets {@link #getConnectionsPerServer()}. */
  public RaftClientOptions setConnectionsPerServer(int connectionsPerServer) {
    this.connectionsPerServer = connectionsPerServer;
    return this;
  }

  /**
   * Whether the client asks the servers for the members and the leader. Switch this off where clients reach the servers
   * under other host names than the servers use among themselves, and list all servers in {@link #getServers()}.
   *
   * <p>Where only the ports differ, for example because of a separate port for clients, the client notices that itself.
   */
  public boolean isDiscovery() {
    return discovery;
  }

  /** Sets {@link #isDiscovery()}. */
  public RaftClientOptions setDiscovery(boolean discovery) {
    this.discovery = discovery;
    return this;
  }

  /**
   * How long the client caches the members and the leader before it asks a server again.
   *
   * <p>If no server has responded for this long, the client waits for that response before it sends a command.
   */
  public long getRefreshInterval() {
    return refreshInterval;
  }

  /** Sets {@link #getRefreshInterval()}. */
  public RaftClientOptions setRefreshInterval(long refreshInterval) {
    this.refreshInterval = refreshInterval;
    return this;
  }

  /**
   * The token that is sent to every server as {@code Authorization: Bearer}; none if empty. Set it to a secret from
   * {@link io.rafty.vertx.SecurityOptions#getClientSecretPath()}, or to the servers' secret if they have only that one.
   */
  public String getBearerToken() {
    return bearerToken;
  }

  /** Sets {@link #getBearerToken()}. */
  public RaftClientOptions setBearerToken(String bearerToken) {
    this.bearerToken = Objects.requireNonNull(bearerToken);
    return this;
  }

  /** The Vert.x options of the connections: TLS, certificates, HTTP versions and so on. */
  public HttpClientOptions getHttp() {
    return http;
  }

  /** Sets {@link #getHttp()}. */
  public RaftClientOptions setHttp(HttpClientOptions http) {
    this.http = Objects.requireNonNull(http);
    return this;
  }
}
