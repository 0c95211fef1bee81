package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.cluster.OnLostMajority;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.internal.options.HostNames;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** This node: its id, its options, and the address at which others reach it. */
public final class Self {

  private final String id;
  private final Host host;
  private final RaftClusterOptions options;
  private final DeadNodeDetector fates;
  private final PeerClocks clocks;
  private final TokenFloor tokenFloor;
  private final FolderGuard folder;
  private volatile String address;
  private boolean addressInUse;
  private Optional<String> foreignAddress = Optional.empty();

  public Self(String id, Host host, RaftClusterOptions options) {
    this.id = id;
    this.host = host;
    this.options = options;
    this.fates = new DeadNodeDetector(this);
    this.clocks = new PeerClocks(this);
    this.tokenFloor = new TokenFloor(this);
    this.folder = new FolderGuard(this);
    this.address = new NodeAddresses(options).knownHost()
      .map(name -> HostNames.address(name, publicPort())).orElse("");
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

  public DeadNodeDetector fates() {
    return fates;
  }

  public PeerClocks clocks() {
    return clocks;
  }

  public TokenFloor tokenFloor() {
    return tokenFloor;
  }

  public FolderGuard folder() {
    return folder;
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

  public NodeAddresses binding() {
    return new NodeAddresses(options);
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
   * the question come, if it is an address of this machine. A public host without a public port gets the port under
   * which this node has answered itself there.
   */
  Future<?> learnAddress(RollCall roll) {
    List<String> own = roll.addressesOf(id);
    if (addressInUse || !options.getPublicHost().isEmpty()) {
      address = own.stream().filter(there -> !addressInUse && options.getPublicPort() == 0 && !own.contains(address)
        && there.startsWith(address.replaceFirst("\\d+$", ""))).findFirst().orElse(address);
      return Future.succeededFuture();
    }
    Map<String, Future<Boolean>> candidates = new LinkedHashMap<>();
    own.forEach(there -> candidates.put(there, host.isLocal(there)));
    // Behind a proxy on its own machine, a node sees all callers on the loopback.
    roll.answers().forEach((there, other) -> other.replicas().stream().findAny().ifPresent(member ->
      candidates.computeIfAbsent(HostNames.address(other.callerHost(), publicPort()),
        seen -> host.isLocal(NodeAddresses.isLoopback(seen) ? there : seen))));
    return Future.all(List.copyOf(candidates.values())).onSuccess(checked -> {
      Optional<String> local = candidates.keySet().stream().filter(each -> candidates.get(each).result()).findFirst();
      address = address.isEmpty() ? local.orElse("") : address;
      foreignAddress = candidates.keySet().stream().findFirst().filter(any -> local.isEmpty());
    });
  }

  /** Why this node has no address that is its alone, if so. Behind a load balancer, each node would find itself. */
  public Optional<String> addressProblem() {
    return foreignAddress.filter(any -> !addressInUse).map(seen -> "this node appears at " + seen + ", which is not an"
      + " address of its machine: is the Service headless? Option 'dns' or 'peers' must give the address of each node,"
      + " not of a load balancer. Behind NAT, set option 'publicHost'");
  }

  /** Fails if the event bus is on the loopback, and a node on another machine would have to connect to it. */
  public Future<?> checkEventBus(NodeInfo bus) {
    List<Future<Boolean>> local = fates.addresses().stream().filter(other -> !other.equals(address)
      && !NodeAddresses.isLoopback(address)
      && NodeAddresses.isLoopback(bus.host() + ":" + bus.port())).map(host::isLocal)
        .toList();
    return Future.all(local).compose(checked -> local.stream().allMatch(Future::result) ? checked
      : Future.failedFuture(new IllegalArgumentException("the event bus is on '" + bus.host() + "', where the nodes on"
      + " other machines cannot reach it: remove 'host' and 'clusterPublicHost' from EventBusOptions, or set them to an"
      + " address that those nodes reach")));
  }

  /** Declares all of these addresses dead, or none of them. Only known addresses are contacted. */
  public Future<Void> declareDead(Set<String> dead) {
    String refusal = "cannot declare " + dead + " dead: ";
    if (dead.isEmpty() || !fates.addresses().containsAll(dead)) {
      return Future.failedFuture(new IllegalArgumentException(refusal + "specify one or more of the addresses that this"
        + " node knows: " + fates.addresses()));
    }
    return RollCall.take(this, dead, (address, any) -> false).compose(roll -> roll.answers().isEmpty()
      ? Future.<Void>succeededFuture().andThen(checked -> fates.declareDead(dead))
      : Future.failedFuture(new IllegalArgumentException(refusal + "nodes are responding at "
      + roll.answers().keySet())));
  }
}
