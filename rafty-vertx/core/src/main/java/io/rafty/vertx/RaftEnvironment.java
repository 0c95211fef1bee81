package io.rafty.vertx;

import io.rafty.vertx.input.Settings;
import io.rafty.vertx.input.WrittenJson;
import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.internal.options.Addresses;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The settings of one server, read from environment variables. The container images and the Helm chart set these
 * variables. Immutable.
 *
 * <table>
 * <caption>Variables</caption>
 * <tr><th>Name</th><th>Meaning</th><th>Default</th></tr>
 * <tr><td>{@code RAFTY_ID}</td><td>The permanent id of the server</td><td>Required</td></tr>
 * <tr><td>{@code RAFTY_HOST}</td><td>The interface to listen on</td><td>{@code localhost}</td></tr>
 * <tr><td>{@code RAFTY_PORT}</td><td>The port for other servers</td><td>8081</td></tr>
 * <tr><td>{@code RAFTY_ADDRESS}</td><td>Where other servers reach this one</td><td>Host and port</td></tr>
 * <tr><td>{@code RAFTY_PEERS}</td><td>The addresses of the servers, separated by commas</td><td>None</td></tr>
 * <tr><td>{@code RAFTY_CLIENT_PORT}</td><td>A port for the routes of clients and operators</td><td>None</td></tr>
 * <tr><td>{@code RAFTY_DATA}</td><td>The data folder</td><td>{@code data/ID}</td></tr>
 * <tr><td>{@code RAFTY_ZONE}</td><td>The zone of the server</td><td>None</td></tr>
 * <tr><td>{@code RAFTY_TLS}</td><td>A folder with {@code key.pem}, {@code cert.pem} and {@code ca.pem}</td>
 * <td>None</td></tr>
 * <tr><td>{@code RAFTY_SERVER_SECRET_FILE}</td><td>A file with one secret for servers, clients and operators</td>
 * <td>None</td></tr>
 * <tr><td>{@code RAFTY_SECRETS_FOLDER}</td><td>A folder with the secrets {@code servers}, {@code clients} and
 * {@code operators}</td><td>None</td></tr>
 * <tr><td>{@code RAFTY_ROLES_FILE}</td><td>See {@link SecurityOptions#getRolesPath()}</td><td>None</td></tr>
 * <tr><td>{@code RAFTY_INSECURE}</td><td>See {@link SecurityOptions#isInsecure()}</td><td>{@code false}</td></tr>
 * <tr><td>{@code RAFTY_WEB_PORT}</td><td>See {@link #webPort()}</td><td>8080</td></tr>
 * <tr><td>{@code RAFTY_OPTIONS}</td><td>Any option without a variable of its own, as the JSON of
 * {@link RaftOptions#RaftOptions(JsonObject)}</td><td>None</td></tr>
 * </table>
 *
 * <p>Values are read as {@link Settings} reads them. An empty variable counts as not set. Empty and unknown
 * variables cause {@link #warnings()}. The server reads the files with keys, secrets and roles again every minute.
 */
public final class RaftEnvironment {

  private static final String ID = "RAFTY_ID";
  private static final String HOST = "RAFTY_HOST";
  private static final String PORT = "RAFTY_PORT";
  private static final String ADDRESS = "RAFTY_ADDRESS";
  private static final String PEERS = "RAFTY_PEERS";
  private static final String CLIENT_PORT = "RAFTY_CLIENT_PORT";
  private static final String DATA = "RAFTY_DATA";
  private static final String ZONE = "RAFTY_ZONE";
  private static final String TLS = "RAFTY_TLS";
  private static final String SECRETS = "RAFTY_SECRETS_FOLDER";
  private static final String SECRET = "RAFTY_SERVER_SECRET_FILE";
  private static final String ROLES = "RAFTY_ROLES_FILE";
  private static final String INSECURE = "RAFTY_INSECURE";
  private static final String WEB_PORT = "RAFTY_WEB_PORT";
  private static final String OPTIONS = "RAFTY_OPTIONS";

  private static final List<String> NAMES = List.of(ADDRESS, CLIENT_PORT, DATA, HOST, ID, INSECURE, OPTIONS, PEERS,
    PORT, ROLES, SECRETS, SECRET, TLS, WEB_PORT, ZONE);

  /** The options that {@code RAFTY_OPTIONS} must not contain, each with the variable that sets it. */
  private static final Map<String, String> OWN_VARIABLES = Map.of("nodeId", ID, "host", HOST, "port", PORT,
    "address", ADDRESS, "peers", PEERS, "dataFolder", DATA, "zone", ZONE);
  /** The same for the options under {@code security}. */
  private static final Map<String, String> OWN_SECURITY_VARIABLES = Map.of("clientPort", CLIENT_PORT, "keyPath", TLS,
    "certPath", TLS, "trustPath", TLS, "storePasswordPath", TLS, "secretPath", SECRET + " or " + SECRETS,
    "clientSecretPath", SECRETS, "operatorSecretPath", SECRETS, "rolesPath", ROLES, "insecure", INSECURE);

  private static final String PREFIX = "RAFTY_";

  /** The variables of the command {@code rafty}, which often runs in the same environment as the server. */
  private static final List<String> OF_THE_TOOL = List.of("RAFTY_ANY_HOST", "RAFTY_CA", "RAFTY_CERT", "RAFTY_GROUP",
    "RAFTY_HEADER", "RAFTY_JAVA_OPTIONS", "RAFTY_KEY", "RAFTY_PASSWORD_FILE", "RAFTY_SECRET_FILE", "RAFTY_SERVERS",
    "RAFTY_TIMEOUT");

  /** The cluster manager checks the variables with this prefix itself. */
  private static final String OF_THE_CLUSTER_MANAGER = "RAFTY_CLUSTER_";

  /** For each variable, the wrong names that people are likely to use for it. */
  private static final Map<String, List<String>> MISTAKES = Map.of(
    ID, List.of("RAFTY_NODE_ID"),
    DATA, List.of("RAFTY_DATA_FOLDER", "RAFTY_DATA_DIR", "RAFTY_DATADIR", "RAFTY_DATA_PATH"),
    PEERS, List.of("RAFTY_SEEDS", "RAFTY_PEER_LIST"),
    HOST, List.of("RAFTY_HOSTNAME"),
    TLS, List.of("RAFTY_TLS_DIR", "RAFTY_TLS_FOLDER", "RAFTY_TLS_PATH"),
    SECRETS, List.of("RAFTY_SECRETS", "RAFTY_SECRETS_DIR", "RAFTY_SECRETS_PATH"));

  private static final int DEFAULT_PORT = 8081;
  private static final int DEFAULT_WEB_PORT = 8080;
  private static final int MAX_PORT = 65_535;
  private static final long RELOAD_MILLIS = 60_000;

  private final Map<String, String> values;
  private final List<String> warnings;

  private RaftEnvironment(Map<String, String> values, List<String> warnings) {
    this.warnings = warnings;
    this.values = Map.copyOf(values);
  }

  /**
   * Reads variables, usually those of {@link System#getenv()}. Variables of other programs are ignored.
   *
   * <p>A slightly misspelled name, such as {@code RAFTY_PEER}, is an error unless the right name is also set. A
   * misspelling of {@code RAFTY_OPTIONS} is an error only if its value is a JSON object.
   *
   * @throws IllegalArgumentException if a name is misspelled, or a value contains unexpanded shell syntax
   */
  public static RaftEnvironment of(Map<String, String> variables) {
    return of(variables, Map.of());
  }

  /**
   * Like {@link #of(Map)}, with values that take precedence, such as those of a command line.
   *
   * @param overrides values by the names of the variables; they are taken literally
   * @throws IllegalArgumentException also if an override names a variable that this class does not read
   */
  public static RaftEnvironment of(Map<String, String> variables, Map<String, String> overrides) {
    new TreeMap<>(overrides).keySet().stream().filter(name -> !NAMES.contains(name)).findFirst().ifPresent(name -> {
      throw new IllegalArgumentException("cannot override " + name + "; allowed: " + String.join(", ", NAMES));
    });
    Settings settings = Settings.of(variables);
    Map<String, String> values = new HashMap<>(overrides);
    for (String name : NAMES) {
      if (!overrides.containsKey(name)) {
        Optional<String> given = name.equals(OPTIONS) ? readOptions(variables) : read(settings, name);
        given.ifPresent(value -> values.put(name, value));
      }
    }
    Stream<String> empty = NAMES.stream()
      .filter(name -> !overrides.containsKey(name) && settings.emptyNames(name).contains(name))
      .map(name -> name + " is empty, so it counts as not set");
    return new RaftEnvironment(values, Stream.concat(empty, unknown(settings)).toList());
  }

  /**
   * Returns a warning for each unknown variable. Unknown variables are not errors, because an application may have its
   * own variables. The warnings omit the values, which may be secrets.
   */
  private static Stream<String> unknown(Settings settings) {
    List<String> ofTheClusterManager = settings.allNames(OF_THE_CLUSTER_MANAGER);
    return settings.allNames(PREFIX).stream()
      .filter(name -> !NAMES.contains(name) && !OF_THE_TOOL.contains(name) && !ofTheClusterManager.contains(name))
      .map(name -> "unknown variable " + name + " is ignored: " + advice(name));
  }

  private static String advice(String unknown) {
    return NAMES.stream().filter(name -> Settings.isMisspelling(unknown, name, MISTAKES.getOrDefault(name, List.of())))
      .findFirst().map(name -> "did you mean " + name + "?")
      .orElse("a server reads only " + String.join(", ", NAMES));
  }

  /**
   * A line for each variable that is empty, which is often a mistake in a script, and for each unknown variable whose
   * name starts with {@code RAFTY_}. The variables of the command {@code rafty}, those of the cluster manager, and the
   * service links of Kubernetes count as known. Print or log these lines.
   */
  public List<String> warnings() {
    return warnings;
  }

  /**
   * A similar name is an error only if its value looks like a JSON object, because an application may have had a
   * variable such as RAFTY_OPTION before this variable existed.
   */
  private static Optional<String> readOptions(Map<String, String> variables) {
    Map<String, String> candidates = new HashMap<>(variables);
    candidates.entrySet().removeIf(each ->
      !WrittenText.visible(each.getKey()).equals(OPTIONS) && !each.getValue().matches("(?s)\\W*\\{.*"));
    Settings settings = Settings.of(candidates);
    settings.refuseMisspelt(OPTIONS, List.of());
    // Settings.text would quote the value in its errors
    return settings.exact(OPTIONS);
  }

  private static Optional<String> read(Settings settings, String name) {
    settings.refuseMisspelt(name, MISTAKES.getOrDefault(name, List.of()));
    // The id or folder of an existing server may contain a space or quotes, so the server decides if that is a mistake.
    return name.equals(ID) || name.equals(DATA) ? settings.exact(name) : settings.text(name);
  }

  /**
   * Returns new options, on which the application may set further options. Those replace the values of the variables,
   * including the values in {@code RAFTY_OPTIONS}.
   *
   * @throws IllegalArgumentException if {@code RAFTY_ID} is not set, a value is invalid, or {@code RAFTY_OPTIONS} has
   *     an option that is unknown or has its own variable; the message names it
   */
  public RaftOptions options() {
    // check the other variables first, so that RAFTY_OPTIONS is not blamed for their mistakes
    RaftOptions plain = withVariables(new JsonObject());
    return value(OPTIONS).map(text -> withOptions(WrittenJson.ofVariable(OPTIONS, text))).orElse(plain);
  }

  private RaftOptions withOptions(JsonObject json) {
    if (!(json.getValue("security", new JsonObject()) instanceof JsonObject security)) {
      throw new IllegalArgumentException(OPTIONS + ": option 'security' has a wrong value (hidden); allowed: an object"
        + " with options");
    }
    refuseOwnVariables("", json, OWN_VARIABLES);
    refuseOwnVariables("security.", security, OWN_SECURITY_VARIABLES);
    try {
      return withVariables(json);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(OPTIONS + ": " + e.getMessage(), e);
    }
  }

  private static void refuseOwnVariables(String prefix, JsonObject json, Map<String, String> variableByOption) {
    json.fieldNames().stream().filter(variableByOption::containsKey).findFirst().ifPresent(name -> {
      throw new IllegalArgumentException(OPTIONS + ": option '" + prefix + name + "' has its own variable: remove the"
        + " option, and use " + variableByOption.get(name));
    });
  }

  private RaftOptions withVariables(JsonObject json) {
    String id = value(ID).orElseThrow(() -> new IllegalArgumentException(ID + " is not set: set it to a permanent name"
      + " for this server, which no other server of the cluster has"));
    return new RaftOptions(json)
      .setNodeId(id)
      .setHost(value(HOST).orElse(RaftOptions.DEFAULT_HOST))
      .setPort(raftPort())
      .setAddress(value(ADDRESS).orElse(""))
      .setPeers(peers())
      .setZone(value(ZONE).orElse(""))
      .setSecurity(security(json.getJsonObject("security", new JsonObject())))
      .setDataFolder(value(DATA).orElse(RaftOptions.DEFAULT_DATA_FOLDER + File.separator + id))
      .validate();
  }

  /**
   * The port for the application's own HTTP server: {@code RAFTY_WEB_PORT}, or 8080. The library does not open it.
   *
   * @throws IllegalArgumentException if it is invalid, or is also a port of the node. Vert.x would share that port
   *     between both servers, so the application's users could download backups and change the members
   */
  public int webPort() {
    int web = port(WEB_PORT, 0).orElse(DEFAULT_WEB_PORT);
    if (web == raftPort() || web == clientPort()) {
      throw new IllegalArgumentException(WEB_PORT + " and " + (web == raftPort() ? PORT : CLIENT_PORT) + " are both "
        + web + ": change one of them, because the routes of the node, such as /backup, must not be public");
    }
    return web;
  }

  private int raftPort() {
    return port(PORT, 1).orElse(DEFAULT_PORT);
  }

  private int clientPort() {
    return port(CLIENT_PORT, 1).orElse(SecurityOptions.SAME_PORT);
  }

  private List<String> peers() {
    List<String> peers = Settings.list(value(PEERS).orElse(""));
    peers.stream().filter(peer -> !isAddress(peer)).findFirst().ifPresent(peer -> {
      throw new IllegalArgumentException(PEERS + " names '" + peer + "'; allowed: host:port, several separated by"
        + " commas");
    });
    return peers;
  }

  private static boolean isAddress(String text) {
    return Addresses.parse(text).filter(parts -> parts.port() >= 1 && parts.port() <= MAX_PORT).isPresent();
  }

  private SecurityOptions security(JsonObject json) {
    if (value(SECRET).isPresent() && value(SECRETS).isPresent()) {
      throw new IllegalArgumentException(SECRET + " and " + SECRETS + " are both set: remove " + SECRET + ", and put"
        + " its secret into the file 'servers' of that folder");
    }
    SecurityOptions security = new SecurityOptions(json).setClientPort(clientPort());
    long reloadMillis = json.containsKey("reloadInterval") ? security.getReloadInterval() : RELOAD_MILLIS;
    value(TLS).map(Path::of).ifPresent(folder -> security
      .setKeyPath(folder.resolve("key.pem").toString())
      .setCertPath(folder.resolve("cert.pem").toString())
      .setTrustPath(folder.resolve("ca.pem").toString())
      .setReloadInterval(reloadMillis));
    value(SECRETS).map(Path::of).ifPresent(folder -> security
      .setSecretPath(folder.resolve("servers").toString())
      .setClientSecretPath(folder.resolve("clients").toString())
      .setOperatorSecretPath(folder.resolve("operators").toString())
      .setReloadInterval(reloadMillis));
    value(SECRET).ifPresent(file -> security.setSecretPath(file).setReloadInterval(reloadMillis));
    value(ROLES).ifPresent(file -> security.setRolesPath(file).setReloadInterval(reloadMillis));
    return security.setInsecure(flag(INSECURE));
  }

  private boolean flag(String name) {
    String text = value(name).orElse("false");
    if (!text.matches("(?i)true|false")) {
      throw new IllegalArgumentException(name + " is '" + text + "'; allowed: true or false");
    }
    return Boolean.parseBoolean(text);
  }

  private Optional<Integer> port(String name, int min) {
    return value(name).map(text -> (int) Settings.whole(name, text, min, MAX_PORT));
  }

  private Optional<String> value(String name) {
    return Optional.ofNullable(values.get(name));
  }
}
