package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations;
import io.rafty.vertx.spi.PeersProvider;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The environment of a node, as supplied by its owner.
 *
 * @param busyLeaders counts the nodes of the server that wait for a commit
 * @param idleLeaders for a node without peers, which waits for an existing cluster to contact it before it bootstraps
 *   its own. The supplier returns true while that wait must go on, because an idle leader sends heartbeats less often.
 *   The supplier is called on the node's thread. Without a supplier, the node may bootstrap at once
 * @param isManaged true if the owner bootstraps the cluster and reports on it, so that the node logs only failures, and
 *   problems with disks and keys
 * @param memory the node's part of the memory that it shares with other groups
 * @param folder the folder with the node's log and snapshots; empty if they cannot be quarantined
 * @param registeredClusters supplies the ids of the clusters that are registered under this group's name. It is called
 *   on the node's thread
 * @param advised the warnings about the application's code that the nodes of the server have logged
 * @param loneObjection supplies the reason why a new node that knows no other server must not bootstrap a cluster, or
 *   an empty text. It is called on the node's thread
 */
public record HostSettings(AtomicInteger busyLeaders, Optional<BooleanSupplier> idleLeaders, boolean isManaged,
                                    SharedHeapBudgets.Parts memory, Optional<DataFolderRepairOperations> folder,
                                    Supplier<List<String>> registeredClusters, Set<String> advised,
                                    Supplier<String> loneObjection) {

  private static final long MANAGED_SWITCH_DELAY_MILLIS = 60_000;

  /** The settings for the only node of a server. */
  public static HostSettings standalone() {
    return forGroup(new AtomicInteger(), () -> true);
  }

  /** The settings for one of the groups of a server. */
  public static HostSettings forGroup(AtomicInteger busyLeaders, BooleanSupplier idleLeaders) {
    return new HostSettings(busyLeaders, Optional.of(idleLeaders), false, SharedHeapBudgets.Parts.ALONE,
      Optional.empty(), List::of, new HashSet<>(), () -> "");
  }

  /** The settings for a node whose owner decides when to bootstrap a cluster, and how to resolve a split brain. */
  public static HostSettings managed() {
    return new HostSettings(new AtomicInteger(), Optional.empty(), true, SharedHeapBudgets.Parts.ALONE,
      Optional.empty(), List::of, new HashSet<>(), () -> "");
  }

  /**
   * How long a node runs before it may turn on new formats. A managed cluster begins with one member, even if the other
   * nodes run the previous release, so those must get the time to join.
   */
  long formatSwitchDelay() {
    return isManaged ? MANAGED_SWITCH_DELAY_MILLIS : 0;
  }

  /** A copy for a group that shares its memory with other groups. */
  public HostSettings withSharedMemory(SharedHeapBudgets.Parts parts) {
    return new HostSettings(busyLeaders, idleLeaders, isManaged, parts, folder, registeredClusters, advised,
      loneObjection);
  }

  /** A copy for a node whose log and snapshots are in this folder. */
  public HostSettings in(DataFolderRepairOperations own) {
    return new HostSettings(busyLeaders, idleLeaders, isManaged, memory, Optional.of(own), registeredClusters, advised,
      loneObjection);
  }

  /** A copy for a group whose server has a registry. */
  public HostSettings withRegistry(Supplier<List<String>> clusters) {
    return new HostSettings(busyLeaders, idleLeaders, isManaged, memory, folder, clusters, advised, loneObjection);
  }

  /** A copy for a group that does not repeat the warnings of the other groups. The set must be thread-safe. */
  public HostSettings withAdvised(Set<String> ofServer) {
    return new HostSettings(busyLeaders, idleLeaders, isManaged, memory, folder, registeredClusters, ofServer,
      loneObjection);
  }

  /** A copy for a node that bootstraps alone only while the objection is empty. */
  public HostSettings withLoneObjection(Supplier<String> objection) {
    return new HostSettings(busyLeaders, idleLeaders, isManaged, memory, folder, registeredClusters, advised,
      objection);
  }

  /**
   * Adapts these settings to the node's peers. If all peers are in this process, no cluster outside the process can
   * know the node, so the node need not listen for such a cluster, and may bootstrap alone at any address.
   */
  HostSettings reaching(PeersProvider peers) {
    return !(peers instanceof InProcessPeers) ? this : new HostSettings(busyLeaders, Optional.empty(), isManaged,
      memory, folder, registeredClusters, advised, () -> "");
  }
}
