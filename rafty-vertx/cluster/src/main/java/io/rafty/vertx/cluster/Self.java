package io.rafty.vertx.cluster;

import java.util.Map;

/** This node: its id, its options, and the address at which others reach it. */
final class Self {

  private final String id;
  private final Host host;
  private final RaftClusterOptions options;
  private volatile String address;

  Self(String id, Host host, RaftClusterOptions options) {
    this.id = id;
    this.host = host;
    this.options = options;
    this.address = new Binding(options).knownHost().map(name -> address(name, host.port())).orElse("");
  }

  static String address(String host, int port) {
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  String id() {
    return id;
  }

  Host host() {
    return host;
  }

  RaftClusterOptions options() {
    return options;
  }

  Timing timing() {
    return Timing.of(options);
  }

  Binding binding() {
    return new Binding(options);
  }

  /** Empty until it is known. May be called from any thread. */
  String address() {
    return address;
  }

  /**
   * Takes the discovered address at which this node has answered itself, or else the one from which another node saw
   * the question come. The leader admits a node only after it has reached it there.
   */
  void learnAddress(RollCall roll) {
    if (address.isEmpty()) {
      address = roll.answers().entrySet().stream().filter(answer -> answer.getValue().nodeId().equals(id))
        .map(Map.Entry::getKey).findFirst().or(() -> roll.answers().values().stream()
          .filter(other -> !other.seats().isEmpty()).map(other -> address(other.callerHost(), host.port())).findFirst())
        .orElse("");
    }
  }
}
