package io.rafty.vertx.internal.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.json.JsonObject;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds options that the user has set, but that have no effect with the chosen way of hosting a node. */
public final class IneffectiveOptionDetector {

  private static final RaftOptions DEFAULTS = new RaftOptions();
  /** These options configure a port that the library opens. */
  private static final List<String> OF_PORTS = List.of("clientHost", "maxHeaderBytes", "maxConnections", "idleTimeout");
  private static final List<String> OF_ROUTES = List.of("keyPath", "secretPath", "clientSecretPath",
    "operatorSecretPath", "rolesPath", "reloadInterval");
  /**
   * The options that a group inherits from its server. The nodeId is not listed, because the options of a group must
   * have some id.
   */
  private static final List<String> OF_SERVERS = List.of("host", "port", "address", "dataFolder", "zone");
  private static final String OWN_SERVER = "the application has its own HTTP server: configure that server instead";

  private IneffectiveOptionDetector() {
  }

  private static String warning(String option, String because) {
    return "option '" + option + "' has no effect, because " + because;
  }

  private static Stream<String> ofSecurity(RaftOptions options, List<String> names, String because) {
    JsonObject set = options.getSecurity().toJson();
    JsonObject defaults = DEFAULTS.getSecurity().toJson();
    return names.stream().filter(name -> !Objects.equals(set.getValue(name), defaults.getValue(name)))
      .map(name -> warning("security." + name, because));
  }

  /** Returns the warnings for a verticle that is mounted on the routers of the application. */
  static List<String> ofMountedNode(RaftOptions options, boolean oneRouter) {
    return Stream.concat(ofSecurity(options, OF_PORTS, OWN_SERVER), !oneRouter ? Stream.empty()
      : ofSecurity(options, List.of("clientPort"),
      "mountOn was given only one router: pass it a second router for clients"))
      .toList();
  }

  static List<String> ofEmbeddedNode(RaftOptions options) {
    return Stream.of(ofSecurity(options, OF_PORTS, OWN_SERVER), ofSecurity(options, List.of("hostNames"),
        "the application mounts the routes itself, unless it also mounts BrowserGate.hosts in front of them"),
      // without a secret for servers, clientPort has an effect: the servers' certificates then do not admit clients
      ofSecurity(options, options.getSecurity().getSecretPath().isEmpty() ? List.of() : List.of("clientPort"),
        "the node opens no port, unless the application serves mountClients there")).flatMap(each -> each).toList();
  }

  static List<String> withoutRoutes(RaftOptions options) {
    return ofSecurity(options, OF_ROUTES, "the node has started without a RaftRouter, unless the application's own"
      + " transport applies it: pass the result of Security.load to RaftRouter.create").toList();
  }

  /**
   * Returns the warnings about the options of the log. A custom log causes no warnings, because it may read these
   * options itself.
   */
  static List<String> ofLog(RaftOptions options, NodeFactory.Part<Log> log) {
    boolean inMemory = log.instance() instanceof InMemoryLog;
    List<String> warnings = new ArrayList<>();
    if (!options.getDataFolder().equals(DEFAULTS.getDataFolder()) && (inMemory
      || log.origin().filter(files -> !isWithin(files.folder(), options.getDataFolder())).isPresent())) {
      warnings.add(warning("dataFolder", "the application has created a log "
        + log.origin().map(files -> "in " + files.folder()).orElse("in memory")));
    }
    if (options.getSegmentBytes() != DEFAULTS.getSegmentBytes() && (inMemory
      || log.origin().filter(files -> files.segmentBytes() != options.getSegmentBytes()).isPresent())) {
      warnings.add(warning("segmentBytes", "the application has created its log without it"));
    }
    return warnings;
  }

  static List<String> ofSnapshots(RaftOptions options, SnapshotStore store) {
    return options.getSnapshots().getInterval() == 0 || !store.equals(SnapshotStore.none()) ? List.of()
      : List.of(warning("snapshots.interval", "the node has no snapshot store: give it one beside its log"));
  }

  private static boolean isWithin(String inner, String outer) {
    try {
      return Path.of(inner).toAbsolutePath().normalize().startsWith(Path.of(outer).toAbsolutePath().normalize());
    } catch (InvalidPathException noFolder) {
      return inner.startsWith(outer);
    }
  }

  /** Rejects a group with security options of its own, which would not protect it. */
  public static void requireSecurityOfServer(RaftOptions group, RaftOptions server) {
    JsonObject set = group.getSecurity().toJson();
    if (!set.equals(server.getSecurity().toJson()) && !set.equals(DEFAULTS.getSecurity().toJson())) {
      throw new IllegalArgumentException("a group cannot have its own option 'security', because it inherits that from"
        + " its server: remove it from the options of the group, and set it in RaftGroups.create");
    }
  }

  /** Returns the warnings for options that are set on a group, although the group inherits them from its server. */
  public static List<String> ofGroup(RaftOptions group, RaftOptions server) {
    JsonObject set = group.toJson();
    JsonObject ofServer = server.toJson();
    JsonObject defaults = DEFAULTS.toJson();
    String because = "a group inherits it from its server: set it in RaftGroups.create";
    // an address that only repeats the host and the port counts as the default, and not as set by the user
    defaults.put("address", new RaftOptions().setHost(group.getHost()).setPort(group.getPort()).getAddress());
    return OF_SERVERS.stream()
      .filter(name -> !Objects.equals(set.getValue(name), ofServer.getValue(name))
        && !Objects.equals(set.getValue(name), defaults.getValue(name)))
      .map(name -> warning(name, because)).toList();
  }
}
