package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.cluster.OnLostMajority;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.options.Hosts;
import java.util.List;
import java.util.Map;

/** This node: its id, its options, and the address at which others reach it. */
public final class Self {

  private final String id;
  private final Host host;
  private final RaftClusterOptions options;
  private final Fates fates;
  private volatile String address;
  private boolean addressInUse;

  public Self(String id, Host host, RaftClusterOptions options) {
    this.id = id;
    this.host = host;
    this.options = options;
    this.fates = new Fates(id, host, options);
    this.address = new Binding(options).knownHost().map(name -> Hosts.address(name, publicPort())).orElse("");
  }

  public String id() {
    return id;
  }

  public Host host() {
    return host;
  }

  public RaftClusterOptions options() {
    return options;
  }

  public Fates fates() {
    return fates;
  }

  private int publicPort() {
    return options.getPublicPort() > 0 ? options.getPublicPort() : host.port();
  }

  /** True if the shared data is in a data folder, and not in memory. */
  public boolean durable() {
    return !options.getDataFolder().isEmpty();
  }

  /** True if this node goes on when the majority is lost, and does not wait for it. */
  public boolean continues() {
    return options.getOnLostMajority() == OnLostMajority.CONTINUE;
  }

  public Timing timing() {
    return Timing.of(options);
  }

  public Binding binding() {
    return new Binding(options);
  }

  /** Empty until it is known. May be called from any thread. */
  public String address() {
    return address;
  }

  /** The address for a replica. It never changes from now on. */
  String useAddress() {
    addressInUse = true;
    return address;
  }

  /**
   * Takes the discovered address at which this node has answered itself, or else the one from which another node saw
   * the question come. The leader admits a node only after it has reached it there. A public host without a
   * public port gets the port under which this node has answered itself there.
   */
  public void learnAddress(RollCall roll) {
    if (!addressInUse && !options.getPublicHost().isEmpty() && options.getPublicPort() == 0) {
      List<String> own = roll.answers().entrySet().stream().filter(answer -> answer.getValue().nodeId().equals(id))
        .map(Map.Entry::getKey).filter(there -> there.startsWith(address.replaceFirst("\\d+$", ""))).toList();
      address = own.isEmpty() || own.contains(address) ? address : own.get(0);
    }
    if (address.isEmpty()) {
      address = roll.answers().entrySet().stream().filter(answer -> answer.getValue().nodeId().equals(id))
        .map(Map.Entry::getKey).findFirst().or(() -> roll.answers().values().stream()
          .filter(other -> !other.seats().isEmpty()).map(other -> Hosts.address(other.callerHost(), publicPort()))
          .findFirst()).orElse("");
    }
  }
}
