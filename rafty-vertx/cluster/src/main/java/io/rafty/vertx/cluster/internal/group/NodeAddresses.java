package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.internal.options.HostNames;
import java.util.Optional;
import java.util.regex.Pattern;

/** Derives from the options where a node listens, and how other nodes reach it. */
public record NodeAddresses(RaftClusterOptions options) {

  private static final String LOOPBACK = "127.0.0.1";
  private static final Pattern LOOPBACK_ADDRESS = Pattern.compile("(?i)(127(\\.\\d+){3}|localhost|\\[?[0:]+:1]?):\\d+");

  static boolean isLoopback(String address) {
    return LOOPBACK_ADDRESS.matcher(address).matches();
  }

  /** True if discovery is limited to this machine. */
  public boolean onLoopback() {
    return options.getDns().isEmpty() && options.getPeers().isEmpty();
  }

  /** True if a single address that denies access keeps new nodes from starting a cluster, however many they are. */
  public boolean waitsForEveryDenial() {
    return !onLoopback() && options.getExpectedNodes() != 1;
  }

  public String bindHost() {
    return !options.getHost().isEmpty() ? options.getHost() : onLoopback() ? LOOPBACK : "0.0.0.0";
  }

  /** The host at which other nodes reach this node, if the options determine it. */
  public Optional<String> knownHost() {
    return Optional.of(options.getPublicHost().isEmpty() ? bindHost() : options.getPublicHost())
      .filter(name -> !HostNames.isAllInterfaces(name)).or(() -> Optional.of(LOOPBACK).filter(own -> onLoopback()));
  }

  public RaftOptions serverOptions(String nodeId) {
    return Timing.of(options).raftOptions().setNodeId(nodeId).setHost(bindHost()).setPort(options.getPort())
      .setSecurity(options.getSecurity()).setMaxCommandBytes(maxCommandBytes());
  }

  /**
   * Returns a command size limit with room for a conditional write, which carries two values. Half of the default limit
   * is plenty for its key and other fields.
   */
  int maxCommandBytes() {
    int usual = RaftOptions.DEFAULT_MAX_COMMAND_BYTES;
    return Math.max(usual, usual / 2 + 2 * options.getSharedData().getMaxValueBytes());
  }
}
