package io.rafty.vertx;

import io.rafty.vertx.options.KnownOptions;
import io.rafty.vertx.options.OptionKind;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;

/** {@link RaftOptions} from and to JSON. */
final class OptionsJson {

  private static final String BUDGET = "memoryBudget";
  private static final String TIMEOUT = "requestTimeout";

  /** The deprecated name of {@link #TIMEOUT}. It is read, but neither written nor listed among the known options. */
  private static final String OLD_TIMEOUT = "commandTimeout";

  /** The options of a node. */
  static final KnownOptions KNOWN = KnownOptions.of("", Map.ofEntries(
    Map.entry("nodeId", OptionKind.TEXT), Map.entry("host", OptionKind.TEXT), Map.entry("port", OptionKind.INTEGER),
    Map.entry("address", OptionKind.TEXT), Map.entry("peers", OptionKind.TEXTS),
    Map.entry("dataFolder", OptionKind.TEXT), Map.entry("minElectionTimeout", OptionKind.MILLIS),
    Map.entry("maxElectionTimeout", OptionKind.MILLIS), Map.entry("heartbeatInterval", OptionKind.MILLIS),
    Map.entry("idleSlowdown", OptionKind.INTEGER), Map.entry(TIMEOUT, OptionKind.MILLIS),
    Map.entry("maxHops", OptionKind.INTEGER), Map.entry("maxCommandBytes", OptionKind.INT_BYTES),
    Map.entry("maxEntriesPerAppend", OptionKind.INTEGER), Map.entry("maxBytesPerAppend", OptionKind.INT_BYTES),
    Map.entry("maxAppendsInFlight", OptionKind.INTEGER), Map.entry(BUDGET, OptionKind.BYTES),
    Map.entry("maxPendingRequests", OptionKind.INTEGER), Map.entry("maxPendingBytes", OptionKind.BYTES),
    Map.entry("tailBytes", OptionKind.BYTES), Map.entry("segmentBytes", OptionKind.INT_BYTES),
    Map.entry("priority", OptionKind.INTEGER), Map.entry("witness", OptionKind.FLAG),
    Map.entry("compareReplicas", OptionKind.FLAG),
    Map.entry("leaseReads", OptionKind.FLAG), Map.entry("maxClockDrift", OptionKind.SHARE),
    Map.entry("snapshots", OptionKind.OPTIONS), Map.entry("security", OptionKind.OPTIONS),
    Map.entry("commitNoticeDelay", OptionKind.MILLIS),
    Map.entry("maxVoters", OptionKind.INTEGER), Map.entry("sessionTimeout", OptionKind.MILLIS)));

  private OptionsJson() {
  }

  /** Reads all options. An {@link IllegalArgumentException} names an option that is unknown or has the wrong type. */
  static void read(JsonObject json, RaftOptions into) {
    JsonObject read = checked(json);
    // the budget comes first, so that the limits that are set one by one win
    if (read.remove(BUDGET) instanceof Long budget) {
      into.setMemoryBudget(budget);
    }
    RaftOptionsConverter.fromJson(read, into);
    if (read.containsKey("address")) {
      into.setAddress(read.getString("address"));
    }
    if (read.containsKey("peers")) {
      into.setPeers(read.getJsonArray("peers").stream().map(String.class::cast).toList());
    }
  }

  private static JsonObject checked(JsonObject json) {
    if (!json.containsKey(OLD_TIMEOUT)) {
      return KNOWN.checked(json);
    }
    JsonObject others = new JsonObject(new LinkedHashMap<>(json.getMap()));
    JsonObject old = new JsonObject().put(OLD_TIMEOUT, others.remove(OLD_TIMEOUT));
    long millis = KnownOptions.of("", Map.of(OLD_TIMEOUT, OptionKind.MILLIS)).checked(old).getLong(OLD_TIMEOUT);
    JsonObject read = KNOWN.checked(others);
    if (read.getLong(TIMEOUT, millis) != millis) {
      throw new IllegalArgumentException("option '" + TIMEOUT + "' is " + read.getLong(TIMEOUT) + ", but its old name '"
        + OLD_TIMEOUT + "' is " + millis + ": remove '" + OLD_TIMEOUT + "'");
    }
    return read.put(TIMEOUT, millis);
  }

  /** All options. The address is left empty if it is host and port, since these may still change. */
  static JsonObject write(RaftOptions options) {
    String address = options.getAddress();
    boolean implied = address.equals(new RaftOptions().setHost(options.getHost()).setPort(options.getPort())
      .getAddress());
    JsonObject json = new JsonObject().put("address", implied ? "" : address)
      .put("peers", new JsonArray(options.getPeers()));
    RaftOptionsConverter.toJson(options, json);
    return json;
  }

  /** All options but {@code security}, which JSON does not hold completely. */
  static JsonObject writeOpenly(RaftOptions options) {
    JsonObject json = write(options);
    json.remove("security");
    return json;
  }
}
