package io.rafty.vertx.examples;

import io.rafty.vertx.RaftEnvironment;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.input.Settings;
import io.rafty.vertx.input.WrittenText;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The options of the command line.
 *
 * @param help     only print the help
 * @param metrics  serve Prometheus and load balancers
 * @param servers  the servers to run in this process: all of a cluster, or one of it
 * @param warnings a line for each unknown variable
 */
record ExampleOptions(boolean help, boolean metrics, List<RaftOptions> servers, List<String> warnings) {

  static final String USAGE = """
    Runs servers of a replicated key-value store.

    Five servers in this process, each with its own port and data folder:
      --servers N          how many, 1 to 9 (default: 5)
      --base-port PORT     port of the first; each next one has the next port (default: 8081)
      --data FOLDER        each server uses a folder of its own in it (default: data)

    One server of a cluster, in this process alone:
      --id ID              its permanent name, unique in the cluster
      --host HOST          where it listens and is reached (default: localhost)
      --port PORT          likewise (default: 8081)
      --address HOST:PORT  where the others reach it, if that differs
      --peers A,B,...      host:port of the others; of a running cluster, one is enough
      --client-port PORT   another port for clients; --port is then for servers alone
      --data FOLDER        its data folder (default: data/ID)
      --zone NAME          what fails together with it; votes are spread over zones
      --read-replica       it serves reads and forwards commands, but never votes
      Also from the environment: RAFTY_ID, RAFTY_HOST, RAFTY_PORT, RAFTY_ADDRESS, RAFTY_PEERS, RAFTY_CLIENT_PORT,
      RAFTY_DATA, RAFTY_ZONE, RAFTY_TLS, RAFTY_ROLES_FILE. RAFTY_OPTIONS holds any other options, as JSON.
      A host other than the loopback needs --peers, and one of these:
        RAFTY_SERVER_SECRET_FILE  a file with one secret for all servers and clients
        RAFTY_SECRETS_FOLDER      a folder with the secret files servers, clients and operators
        --tls                     without --client-port
        RAFTY_INSECURE=true       lets anyone who reaches the port control the cluster

    Either way:
      --tls FOLDER         with key.pem, cert.pem, and ca.pem of who signs: all who connect need a certificate,
                           except those at a --client-port
      --metrics            serve /metrics for Prometheus, /health/live, /health/ready and /health/cluster
      --help               this text
    """;

  private static final Set<String> OF_MANY = Set.of("servers", "base-port", "data", "tls");
  private static final Set<String> OF_ONE = Set.of("id", "host", "port", "address", "peers", "client-port", "data",
    "zone", "tls");
  private static final String SECRETS = "RAFTY_SECRETS_FOLDER";
  private static final String SECRET = "RAFTY_SERVER_SECRET_FILE";
  private static final String ROLES = "RAFTY_ROLES_FILE";
  private static final String OPTIONS = "RAFTY_OPTIONS";
  private static final String METRICS = "--metrics";
  private static final String READ_REPLICA = "--read-replica";
  private static final int DEFAULT_PORT = 8081;

  ExampleOptions {
    servers = List.copyOf(servers);
    warnings = List.copyOf(warnings);
  }

  /**
   * Reads the command line, and the environment for options that the command line does not have.
   *
   * @throws UsageException for wrong options
   */
  static ExampleOptions parse(List<String> args, Map<String, String> environment) {
    if (args.contains("--help") || args.contains("-h")) {
      return new ExampleOptions(true, false, List.of(), List.of());
    }
    try {
      WrittenText.checkArguments(args);
      return read(args, environment);
    } catch (IllegalArgumentException e) {
      throw new UsageException(e.getMessage());
    }
  }

  private static ExampleOptions read(List<String> args, Map<String, String> environment) {
    boolean metrics = args.contains(METRICS);
    Map<String, String> flags = commandLine(args.stream()
      .filter(arg -> !arg.equals(METRICS) && !arg.equals(READ_REPLICA)).toList());
    boolean many = flags.containsKey("servers") || flags.containsKey("base-port");
    Map<String, String> variables = new HashMap<>(many ? Map.of() : environment);
    // this program reports them itself
    empty(environment).forEach(variables::remove);
    RaftEnvironment server = RaftEnvironment.of(variables, asVariables(flags));
    Settings settings = Settings.of(variables);
    Map<String, String> given = new HashMap<>(flags);
    for (String name : OF_ONE) {
      if (!given.containsKey(name)) {
        (name.equals("tls") ? settings.text(variable(name)) : settings.exact(variable(name)))
          .ifPresent(value -> given.put(name, value));
      }
    }
    boolean one = given.containsKey("id");
    for (String name : new TreeSet<>(given.keySet())) {
      if (!(one ? OF_ONE : OF_MANY).contains(name)) {
        throw new UsageException(one
          ? "--" + name + " starts several servers and --id one: use either"
          : "--" + name + " is for a server of its own: give it an --id, too");
      }
    }
    boolean readReplica = args.contains(READ_REPLICA);
    if (readReplica && !one) {
      throw new UsageException(READ_REPLICA + " is for a server of its own: give it an --id, too");
    }
    for (String variable : List.of(SECRET, SECRETS, ROLES, OPTIONS)) {
      if (!one && settings.exact(variable).isPresent()) {
        throw new UsageException(variable + " is for a server of its own: give it an --id, too");
      }
    }
    checkFlags(flags);
    List<RaftOptions> servers = one ? List.of(server.options()) : many(given);
    if (readReplica) {
      servers.get(0).setReadReplica(true);
    }
    return new ExampleOptions(false, metrics, servers, server.warnings());
  }

  private static Map<String, String> asVariables(Map<String, String> flags) {
    Map<String, String> variables = new HashMap<>();
    OF_ONE.stream().filter(flags::containsKey).forEach(name -> variables.put(variable(name), flags.get(name)));
    return variables;
  }

  private static String variable(String option) {
    return "RAFTY_" + option.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** The variables of this program that are there, but count as not set. */
  static List<String> empty(Map<String, String> environment) {
    return Stream.concat(OF_ONE.stream().map(ExampleOptions::variable), Stream.of(SECRET, SECRETS, ROLES)).sorted()
      .filter(Settings.of(environment).emptyNames("")::contains).toList();
  }

  private static Map<String, String> commandLine(List<String> args) {
    Map<String, String> given = new HashMap<>();
    for (int i = 0; i < args.size(); i++) {
      String[] parts = args.get(i).split("=", 2);
      String name = parts[0].startsWith("--") ? parts[0].substring(2) : "";
      if (!OF_ONE.contains(name) && !OF_MANY.contains(name)) {
        throw new UsageException("unknown option '" + args.get(i) + "'");
      }
      if (parts.length == 1 && i + 1 == args.size()) {
        throw new UsageException("--" + name + " needs a value");
      }
      String value = parts.length == 2 ? parts[1] : args.get(++i);
      if (value.isBlank() && !name.equals("peers") || value.startsWith("--")) {
        throw new UsageException("--" + name + " needs a value, not '" + value + "'");
      }
      if (given.put(name, value) != null) {
        throw new UsageException("--" + name + " is given twice");
      }
    }
    return given;
  }

  private static List<RaftOptions> many(Map<String, String> given) {
    int servers = number("servers", given.getOrDefault("servers", "5"), 1, 9);
    int basePort = number("base-port", given.getOrDefault("base-port", "" + DEFAULT_PORT), 1, 65536 - servers);
    Path data = Path.of(given.getOrDefault("data", "data"));
    List<String> addresses = IntStream.range(0, servers).mapToObj(i -> "localhost:" + (basePort + i)).toList();
    return IntStream.range(0, servers).mapToObj(i -> {
      String id = String.valueOf(i + 1);
      Map<String, String> own = new HashMap<>(given);
      own.putAll(Map.of("id", id, "port", String.valueOf(basePort + i), "data", data.resolve(id).toString(),
        "peers", servers == 1 ? "" : String.join(",", addresses)));
      return RaftEnvironment.of(Map.of(), asVariables(own)).options();
    }).toList();
  }

  /** The library makes the same checks, but its messages name the variable instead of the flag. */
  private static void checkFlags(Map<String, String> flags) {
    Stream.of("port", "client-port").filter(flags::containsKey)
      .forEach(name -> number(name, flags.get(name), 1, 65535));
    Settings.list(flags.getOrDefault("peers", "")).stream().filter(peer -> PeerAddress.of(peer).isEmpty()).findFirst()
      .ifPresent(peer -> {
        throw new UsageException("--peers names '" + peer + "'; allowed: host:port, several separated by commas");
      });
  }

  private static int number(String name, String value, int min, int max) {
    return (int) Settings.whole("--" + name, value, min, max);
  }
}
