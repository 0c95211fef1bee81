package io.rafty.vertx.node.loop;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.node.GroupMemory;
import io.rafty.vertx.node.repair.DataFolder;
import io.rafty.vertx.spi.PeersProvider;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the owner of a node knows about the server around it.
 *
 * @param busyLeaders counts the nodes of the server that wait for a commit
 * @param idleLeaders whether an idle leader may have yet to call a node without peers, asked on the node's thread;
 *                    empty if the node may found a cluster at once
 * @param quiet       true if the owner reports on the cluster, so that the node logs only failures, disks and keys
 * @param memory      what the node holds of the memory that it shares with other groups
 * @param folder      where the node's log and snapshots are; empty if they cannot be set aside
 * @param registeredClusters the ids of the clusters that hold the name of this group, asked on the node's thread
 */
public record HostContext(AtomicInteger busyLeaders, Optional<BooleanSupplier> idleLeaders, boolean quiet,
                          GroupMemory.Parts memory, Optional<DataFolder> folder,
                          Supplier<List<String>> registeredClusters) {

  /** The only node of its server. */
  public static HostContext standalone() {
    return forGroup(new AtomicInteger(), () -> true);
  }

  /** One of the groups of a server. */
  public static HostContext forGroup(AtomicInteger busyLeaders, BooleanSupplier idleLeaders) {
    return new HostContext(busyLeaders, Optional.of(idleLeaders), false, GroupMemory.Parts.ALONE, Optional.empty(),
      List::of);
  }

  /** A node whose owner decides when to found a cluster, and what happens when two of them meet. */
  public static HostContext managed() {
    return new HostContext(new AtomicInteger(), Optional.empty(), true, GroupMemory.Parts.ALONE, Optional.empty(),
      List::of);
  }

  /** The same for a group that shares its memory with others. */
  public HostContext withSharedMemory(GroupMemory.Parts parts) {
    return new HostContext(busyLeaders, idleLeaders, quiet, parts, folder, registeredClusters);
  }

  /** The same for a node whose log and snapshots are those of this folder. */
  public HostContext in(DataFolder own) {
    return new HostContext(busyLeaders, idleLeaders, quiet, memory, Optional.of(own), registeredClusters);
  }

  /** The same for a group whose server has a registry. */
  public HostContext withRegistry(Supplier<List<String>> clusters) {
    return new HostContext(busyLeaders, idleLeaders, quiet, memory, folder, clusters);
  }

  /** No cluster outside this process can know a node whose peers are all within it. */
  HostContext reaching(PeersProvider peers) {
    return peers instanceof InProcessPeers
      ? new HostContext(busyLeaders, Optional.empty(), quiet, memory, folder, registeredClusters) : this;
  }
}
