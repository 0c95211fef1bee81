package io.rafty.vertx;

import io.rafty.vertx.internal.options.OptionTable;
import io.rafty.vertx.internal.options.VertxVersion;
import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.net.TrustOptions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Access control, TLS, and limits of connections. Part of {@link RaftOptions}. A server that listens beyond the
 * loopback does not start without a credential, such as {@link #getSecretPath()}. By default, there is no TLS.
 *
 * <p>Options name the files with keys and secrets, never the secrets themselves, so JSON and logs cannot reveal them.
 *
 * <p>A file whose name ends with {@code .p12} or {@code .pfx} is a PKCS #12 store, {@code .jks} a Java key store, and
 * any other file is PEM.
 */
@DataObject
public final class SecurityOptions {

  /** Value of {@link #getClientPort()}: servers and clients use the same port. */
  public static final int SAME_PORT = -1;

  /** Default of {@link #getMaxHeaderBytes()}. */
  public static final int DEFAULT_MAX_HEADER_BYTES = 8192;

  /** Default of {@link #getMaxConnections()}. */
  public static final int DEFAULT_MAX_CONNECTIONS = 10_000;

  /** Default of {@link #getIdleTimeout()}. */
  public static final long DEFAULT_IDLE_TIMEOUT = 60_000;

  /** Default of {@link #isRequireCertificates()}. */
  public static final boolean DEFAULT_REQUIRE_CERTIFICATES = true;

  /** Default of {@link #isRequireClientCertificates()}. */
  public static final boolean DEFAULT_REQUIRE_CLIENT_CERTIFICATES = false;

  /** Default of {@link #isVerifyHosts()}. */
  public static final boolean DEFAULT_VERIFY_HOSTS = true;

  /** Default of {@link #isInsecure()}. */
  public static final boolean DEFAULT_INSECURE = false;

  /** Default of {@link #getReloadInterval()}. */
  public static final long DEFAULT_RELOAD_INTERVAL = 0;

  /** Default of {@link #getClientPort()}. */
  public static final int DEFAULT_CLIENT_PORT = SAME_PORT;

  {
    // the options of a node and of the cluster manager have these, and are the first thing that a program creates
    VertxVersion.requireFive();
  }

  private String keyPath = "";
  private String certPath = "";
  private String trustPath = "";
  private String storePasswordPath = "";
  private boolean requireCertificates = DEFAULT_REQUIRE_CERTIFICATES;
  private boolean requireClientCertificates = DEFAULT_REQUIRE_CLIENT_CERTIFICATES;
  private boolean verifyHosts = DEFAULT_VERIFY_HOSTS;
  private String secretPath = "";
  private String clientSecretPath = "";
  private String operatorSecretPath = "";
  private String rolesPath = "";
  private boolean insecure = DEFAULT_INSECURE;
  private List<String> hostNames = List.of();
  private long reloadInterval = DEFAULT_RELOAD_INTERVAL;
  private String clientHost = "";
  private int clientPort = DEFAULT_CLIENT_PORT;
  private int maxHeaderBytes = DEFAULT_MAX_HEADER_BYTES;
  private int maxConnections = DEFAULT_MAX_CONNECTIONS;
  private long idleTimeout = DEFAULT_IDLE_TIMEOUT;
  private SSLOptions ssl = new SSLOptions();
  private Optional<KeyCertOptions> keyCertOptions = Optional.empty();
  private Optional<TrustOptions> trustOptions = Optional.empty();

  /** Options with every default, which suit a server on the loopback. */
  public SecurityOptions() {
  }

  /** A copy, including the options that JSON does not have. */
  public SecurityOptions(SecurityOptions other) {
    fill(other, new JsonObject());
    keyCertOptions = other.keyCertOptions.map(KeyCertOptions::copy);
    trustOptions = other.trustOptions.map(TrustOptions::copy);
  }

  /**
   * Options from JSON, with the names of the setters.
   *
   * @throws IllegalArgumentException if a name is unknown, a value has the wrong type, or only a program can set the
   *     option
   */
  public SecurityOptions(JsonObject json) {
    SecurityRules.refuseKeysInJson(json);
    fill(this, json);
  }

  /**
   * All options, defaults included. For {@link #setKeyCertOptions} and {@link #setTrustOptions}, the JSON only says
   * that they were set. It cannot be read back then: the copy would be less protected.
   */
  public JsonObject toJson() {
    JsonObject json = table().toJson();
    keyCertOptions.ifPresent(set -> json.put(SecurityRules.KEY_CERT, SecurityRules.BY_PROGRAM));
    trustOptions.ifPresent(set -> json.put(SecurityRules.TRUST, SecurityRules.BY_PROGRAM));
    return json;
  }

  OptionTable table() {
    return new SecurityOptions().fill(this, new JsonObject());
  }

  /** Sets each option to its value in {@code json}, or else to that in {@code from}. */
  private OptionTable fill(SecurityOptions from, JsonObject json) {
    OptionTable table = OptionTable.secret("security.", json);
    ssl = table.nested("ssl", from.ssl, SslJson::read, SSLOptions::copy, SslJson::write);
    hostNames = table.texts("hostNames", from.hostNames);
    keyPath = table.text("keyPath", from.keyPath);
    certPath = table.text("certPath", from.certPath);
    trustPath = table.text("trustPath", from.trustPath);
    storePasswordPath = table.text("storePasswordPath", from.storePasswordPath);
    requireCertificates = table.flag("requireCertificates", from.requireCertificates);
    requireClientCertificates = table.flag("requireClientCertificates", from.requireClientCertificates);
    verifyHosts = table.flag("verifyHosts", from.verifyHosts);
    secretPath = table.text("secretPath", from.secretPath);
    clientSecretPath = table.text("clientSecretPath", from.clientSecretPath);
    operatorSecretPath = table.text("operatorSecretPath", from.operatorSecretPath);
    rolesPath = table.text("rolesPath", from.rolesPath);
    insecure = table.flag("insecure", from.insecure);
    reloadInterval = table.millis("reloadInterval", from.reloadInterval, 0, 1L << 31);
    clientHost = table.text("clientHost", from.clientHost);
    clientPort = table.integer("clientPort", from.clientPort, SAME_PORT, 65_535);
    maxHeaderBytes = table.intBytes("maxHeaderBytes", from.maxHeaderBytes, 256, 1 << 20);
    maxConnections = table.integer("maxConnections", from.maxConnections, 1, 1 << 24);
    idleTimeout = table.millis("idleTimeout", from.idleTimeout, 0, 1L << 31);
    return table.end();
  }

  /** True if the server uses TLS. */
  public boolean isTls() {
    return !keyPath.isEmpty() || keyCertOptions.isPresent();
  }

  /** True if clients have a separate port. */
  public boolean isClientPortOwn() {
    return clientPort != SAME_PORT;
  }

  /** True if TLS or a secret protects the connections between servers. */
  public boolean guardsConnections() {
    return isTls() || !secretPath.isEmpty();
  }

  /** True if the routes between servers are closed to clients: by certificates, a secret, or a separate port. */
  public boolean guardsPeers() {
    return isTls() && requireCertificates || !secretPath.isEmpty() || isClientPortOwn();
  }

  /**
   * The file with the server's private key, or the store with key and certificates. Empty for no TLS.
   *
   * <p>A PEM key must be an RSA or EC key without a password, in a UTF-8 file.
   */
  public String getKeyPath() {
    return keyPath;
  }

  /** Sets {@link #getKeyPath()}. */
  public SecurityOptions setKeyPath(String keyPath) {
    this.keyPath = Objects.requireNonNull(keyPath);
    return this;
  }

  /** The file with the server's certificate and its chain, if the key is PEM. */
  public String getCertPath() {
    return certPath;
  }

  /** Sets {@link #getCertPath()}. */
  public SecurityOptions setCertPath(String certPath) {
    this.certPath = Objects.requireNonNull(certPath);
    return this;
  }

  /** The file with the CAs that sign the certificates of servers and, if they have any, of clients. */
  public String getTrustPath() {
    return trustPath;
  }

  /** Sets {@link #getTrustPath()}. */
  public SecurityOptions setTrustPath(String trustPath) {
    this.trustPath = Objects.requireNonNull(trustPath);
    return this;
  }

  /**
   * The file whose first line is the password of the stores in {@link #getKeyPath()} and {@link #getTrustPath()}.
   *
   * <p>The file is UTF-8. Spaces are part of the password, but a byte order mark and the line end are not. A control
   * character is rejected.
   */
  public String getStorePasswordPath() {
    return storePasswordPath;
  }

  /** Sets {@link #getStorePasswordPath()}. */
  public SecurityOptions setStorePasswordPath(String storePasswordPath) {
    this.storePasswordPath = Objects.requireNonNull(storePasswordPath);
    return this;
  }

  /** With TLS: whether connections to {@link RaftOptions#getPort()} need a client certificate. */
  public boolean isRequireCertificates() {
    return requireCertificates;
  }

  /** Sets {@link #isRequireCertificates()}. */
  public SecurityOptions setRequireCertificates(boolean requireCertificates) {
    this.requireCertificates = requireCertificates;
    return this;
  }

  /** With TLS: whether connections to {@link #getClientPort()} need a client certificate. */
  public boolean isRequireClientCertificates() {
    return requireClientCertificates;
  }

  /** Sets {@link #isRequireClientCertificates()}. */
  public SecurityOptions setRequireClientCertificates(boolean requireClientCertificates) {
    this.requireClientCertificates = requireClientCertificates;
    return this;
  }

  /**
   * Whether a server checks that the certificate of another server is valid for the host in its address. Without this
   * check, an attacker in the middle who has the key of one server can pose as another.
   */
  public boolean isVerifyHosts() {
    return verifyHosts;
  }

  /** Sets {@link #isVerifyHosts()}. */
  public SecurityOptions setVerifyHosts(boolean verifyHosts) {
    this.verifyHosts = verifyHosts;
    return this;
  }

  /**
   * The file with the secrets of the cluster, one per line, each at least 32 printable ASCII characters without spaces.
   * Servers send the first one with their requests, and accept all of them. Clients need one too, unless they have a
   * secret, a role, a login or certificates of their own. Without TLS, anyone who can read the traffic learns the
   * secret. Empty for none.
   *
   * <p>The file is UTF-8, and has no comments. A byte order mark and white space around a secret are ignored.
   */
  public String getSecretPath() {
    return secretPath;
  }

  /** Sets {@link #getSecretPath()}. */
  public SecurityOptions setSecretPath(String secretPath) {
    this.secretPath = Objects.requireNonNull(secretPath);
    return this;
  }

  /**
   * The file with the secrets of clients, in the same format as {@link #getSecretPath()}. A client must send one of
   * them in the header {@code Authorization: Bearer SECRET}. Empty for none.
   */
  public String getClientSecretPath() {
    return clientSecretPath;
  }

  /** Sets {@link #getClientSecretPath()}. */
  public SecurityOptions setClientSecretPath(String clientSecretPath) {
    this.clientSecretPath = Objects.requireNonNull(clientSecretPath);
    return this;
  }

  /**
   * The file with the secrets of operators, in the format of {@link #getSecretPath()}. If set, only operators can
   * change members and the leader, skip a failing command, and take backups; they can also do all that clients can.
   * Empty if the secret or certificate of a client is enough for that.
   */
  public String getOperatorSecretPath() {
    return operatorSecretPath;
  }

  /** Sets {@link #getOperatorSecretPath()}. */
  public SecurityOptions setOperatorSecretPath(String operatorSecretPath) {
    this.operatorSecretPath = Objects.requireNonNull(operatorSecretPath);
    return this;
  }

  /**
   * The file with the roles of callers. Each line has a caller's name, the SHA-256 digests of its tokens, and what it
   * may do. A caller sends its token like a secret, and is denied everything else. Empty for none.
   *
   * <p>For example:
   *
   * <pre>
   * admin    DIGEST         operator
   * shop     DIGEST DIGEST  writer machine machine:stock  reader machine:prices
   * team     DIGEST         writer kv:team/*
   * billing  DIGEST         writer group:invoices  reader orders/machine
   * </pre>
   *
   * <p>A token has at least 32 characters, and must be random, because the digest is too fast for passwords. The name
   * is the scope of the caller's idempotency keys. The secrets keep their rights, and cannot be tokens.
   *
   * <p>The file is UTF-8. Spaces, tabs and commas separate words, and a word that begins with # begins a comment. A
   * digest may be in upper case, be followed by the dash that {@code sha256sum} prints, and include a line end after
   * the token. In a prefix, write a space, a comma, * and % as in a URL.
   */
  public String getRolesPath() {
    return rolesPath;
  }

  /** Sets {@link #getRolesPath()}. */
  public SecurityOptions setRolesPath(String rolesPath) {
    this.rolesPath = Objects.requireNonNull(rolesPath);
    return this;
  }

  /**
   * Whether the server accepts callers without the secret of {@link #getSecretPath()}, and may start without one.
   * Anyone who can reach its port then controls the cluster. It still sends its secret, so that a running cluster can
   * be closed in two rolling restarts. Other secrets, roles, logins and certificates are still required.
   */
  public boolean isInsecure() {
    return insecure;
  }

  /** Sets {@link #isInsecure()}. */
  public SecurityOptions setInsecure(boolean insecure) {
    this.insecure = insecure;
    return this;
  }

  /**
   * Additional host names of this server, for a proxy on the same machine that passes on the header {@code Host}. A
   * server rejects requests on the loopback whose host name could belong to somebody else: a web page in a browser
   * there could otherwise pose as a page of this server. A server with such names needs a credential, as it does beyond
   * the loopback.
   */
  public List<String> getHostNames() {
    return hostNames;
  }

  /** Sets {@link #getHostNames()}. */
  public SecurityOptions setHostNames(List<String> hostNames) {
    this.hostNames = List.copyOf(hostNames);
    return this;
  }

  /**
   * Milliseconds between checks for changed keys, certificates and secrets, which are used at once; 0 for no checks.
   *
   * <p>A reload is rejected if a key does not match its certificate, or if the server's own CAs would reject the
   * certificate because of its dates, its chain or its key usage. At startup, such a certificate causes only a warning.
   * Revocation lists are reloaded too, and Vert.x ignores their dates.
   */
  public long getReloadInterval() {
    return reloadInterval;
  }

  /** Sets {@link #getReloadInterval()}. */
  public SecurityOptions setReloadInterval(long reloadInterval) {
    this.reloadInterval = reloadInterval;
    return this;
  }

  /** The host name or IP address that the port for clients listens on. By default {@link RaftOptions#getHost()}. */
  public String getClientHost() {
    return clientHost;
  }

  /** Sets {@link #getClientHost()}. */
  public SecurityOptions setClientHost(String clientHost) {
    this.clientHost = Objects.requireNonNull(clientHost);
    return this;
  }

  /**
   * A separate port for clients and operators, 0 for any free port; {@link RaftOptions#getPort()} then serves only
   * requests of other servers. {@link #SAME_PORT} (-1) means one port for all.
   */
  public int getClientPort() {
    return clientPort;
  }

  /** Sets {@link #getClientPort()}. */
  public SecurityOptions setClientPort(int clientPort) {
    this.clientPort = clientPort;
    return this;
  }

  /** The maximum size of the headers of one request, in bytes. */
  public int getMaxHeaderBytes() {
    return maxHeaderBytes;
  }

  /** Sets {@link #getMaxHeaderBytes()}. */
  public SecurityOptions setMaxHeaderBytes(int maxHeaderBytes) {
    this.maxHeaderBytes = maxHeaderBytes;
    return this;
  }

  /**
   * The maximum number of connections to one port, including those in the TLS handshake. The limit is lower if the
   * process may not open enough files, or if the default does not fit the heap. Beyond that limit, only other servers,
   * operators and probes can connect.
   *
   * <p>A connection counts as 5 KiB of heap, or 16 KiB with TLS, plus twice the size of the largest headers that it has
   * carried. A full port accepts 64 more connections for other servers, {@code /health}, {@code /metrics} and the
   * operator routes; on them, {@code /status} and {@code /backup} are available only to the tool {@code rafty}. Some
   * file descriptors are reserved for the log. If even those run out, the log waits up to 5 minutes for a free
   * descriptor.
   */
  public int getMaxConnections() {
    return maxConnections;
  }

  /** Sets {@link #getMaxConnections()}. */
  public SecurityOptions setMaxConnections(int maxConnections) {
    this.maxConnections = maxConnections;
    return this;
  }

  /**
   * Milliseconds after which a connection is closed if no complete request has arrived, even if bytes still trickle in;
   * 0 for never.
   *
   * <p>It may take up to 1.5 times as long. A connection is not idle while a request is being processed, or while
   * servers use it.
   *
   * <p>If a client does not read its response, or another server stops responding, its connection is closed after this
   * time or 2 x ({@code requestTimeout} + {@code maxElectionTimeout}), whichever is longer. Any connection that has no
   * traffic for 10 times that period is closed.
   */
  public long getIdleTimeout() {
    return idleTimeout;
  }

  /** Sets {@link #getIdleTimeout()}. */
  public SecurityOptions setIdleTimeout(long idleTimeout) {
    this.idleTimeout = idleTimeout;
    return this;
  }

  /**
   * Further TLS options of all ports and of connections to other servers, as Vert.x {@link SSLOptions}:
   * {@code enabledSecureTransportProtocols}, {@code enabledCipherSuites}, {@code crlPaths}, {@code crlValues}, and
   * {@code sslHandshakeTimeout} as a duration. Keys and trust have their own options here, and ALPN is always on.
   */
  public SSLOptions getSsl() {
    return ssl;
  }

  /** Sets {@link #getSsl()}. */
  public SecurityOptions setSsl(SSLOptions ssl) {
    this.ssl = Objects.requireNonNull(ssl);
    return this;
  }

  /**
   * Key and certificate as Vert.x options, for what files do not cover; instead of {@link #getKeyPath()}.
   *
   * <p>JSON omits keys that are set in this way, and cannot be read back then.
   */
  public Optional<KeyCertOptions> getKeyCertOptions() {
    return keyCertOptions;
  }

  /** Sets {@link #getKeyCertOptions()}. */
  public SecurityOptions setKeyCertOptions(KeyCertOptions keyCertOptions) {
    this.keyCertOptions = Optional.of(keyCertOptions);
    return this;
  }

  /** Trusted certificates as Vert.x options, for what files do not cover; instead of {@link #getTrustPath()}. */
  public Optional<TrustOptions> getTrustOptions() {
    return trustOptions;
  }

  /** Sets {@link #getTrustOptions()}. */
  public SecurityOptions setTrustOptions(TrustOptions trustOptions) {
    this.trustOptions = Optional.of(trustOptions);
    return this;
  }
}
