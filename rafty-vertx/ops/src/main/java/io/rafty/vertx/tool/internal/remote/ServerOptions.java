package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.input.Settings;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of all commands that talk to servers: where they are, and how long to wait for them. */
public final class ServerOptions {

  /** The first server of the example in README. */
  private static final String DEFAULT = "localhost:8081";
  /** Never options such as {@code --force}: a forgotten variable must not make a command dangerous. */
  private static final Set<String> WITH_VARIABLE = Set.of("--servers", "--group", "--timeout", "--secret-file",
    "--header", "--ca", "--key", "--cert", "--password-file", "--any-host");

  @Option(names = {"-s", "--servers"}, paramLabel = "HOST:PORT", split = ",",
    description = "any servers of the cluster; default: " + DEFAULT + " [RAFTY_SERVERS]")
  private List<String> addresses = List.of();

  @Option(names = {"-g", "--group"}, paramLabel = "NAME",
    description = "the group, on servers that have several; default: all [RAFTY_GROUP]")
  private Optional<String> group = Optional.empty();

  @Option(names = "--timeout", paramLabel = "TIME",
    description = "how long to wait for a response, and to keep trying, such as 30s or 5m; default: 10s, and 10m for"
      + " snapshot, backup, dump and --wait [RAFTY_TIMEOUT]")
  private Optional<Duration> timeout = Optional.empty();

  @Mixin
  private Credentials credentials = new Credentials();

  /** The default of an option, such as that of {@code --secret-file} in {@code RAFTY_SECRET_FILE}. */
  public static Optional<String> fromEnvironment(ArgSpec argument, Map<String, String> variables, List<String> words) {
    if (!(argument instanceof OptionSpec option) || !WITH_VARIABLE.contains(option.longestName())) {
      return Optional.empty();
    }
    String name = "RAFTY_" + option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    Map<String, String> unused = new HashMap<>(variables);
    String own = variables.get(name);
    boolean servers = name.equals("RAFTY_SERVERS");
    // a script may have variables of its own: a server that it passes, or a list of groups. 'status' names each group
    unused.values().removeIf(value -> words.contains("--help") || words.contains("-h")
      || (!value.equals(own) && (servers ? words.contains(value) : value.strip().matches("(?s).*[,\\s].*"))));
    Settings settings = Settings.of(unused);
    try {
      // only the lack of these two would go unnoticed
      if (servers || (name.equals("RAFTY_GROUP") && !words.contains("status"))) {
        settings.refuseMisspelt(name, List.of());
      }
      return name.equals("RAFTY_HEADER") ? settings.exact(name).map(String::strip) : settings.text(name)
        .map(text -> servers ? String.join(",", Settings.list(text)) : text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(option.command().commandLine(), e.getMessage());
    }
  }

  List<Server> servers() {
    return at(addresses.isEmpty() ? List.of(DEFAULT) : addresses);
  }

  public List<Server> at(List<String> named) {
    Consumer<HttpURLConnection> loaded = credentials.load();
    return named.stream().map(address -> Server.parse(address.strip(), credentials.tls(), loaded))
      .map(server -> group.map(server::group).orElse(server)).distinct().toList();
  }

  public Optional<String> group() {
    return group;
  }

  public Cluster cluster() {
    return Cluster.find(servers(), timeout());
  }

  Duration timeout() {
    return timeout.orElse(Duration.ofSeconds(10));
  }

  /** For work that takes longer the larger the state is. */
  public Duration longTimeout() {
    return timeout.orElse(Duration.ofMinutes(10));
  }
}
