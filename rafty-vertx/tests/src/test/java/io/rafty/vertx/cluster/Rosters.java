package io.rafty.vertx.cluster;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Records the lists of nodes that each log has had, and judges node events by them.
 *
 * <p>One allowance: a node that loses its majority reports itself and all others as left. When it is back, its events
 * need only add up to the right list.
 */
final class Rosters {

  /** A process that has stood still needs this long to notice. */
  private static final long WAKING = 300;

  private static final class History {
    private final NavigableMap<Long, List<String>> byIndex = new TreeMap<>(Map.of(0L, List.of()));
    private long lastIndex;
  }

  private final Fleet fleet;
  private final Map<String, History> clusters = new HashMap<>();
  private final Map<String, Integer> removals = new HashMap<>();

  Rosters(Fleet fleet) {
    this.fleet = fleet;
  }

  /** How many clusters were founded. */
  int founded() {
    return clusters.size();
  }

  /** How often a log has taken the node out. */
  int removals(SimNode node) {
    return removals.getOrDefault(node.id, 0);
  }

  /** Each new leader gives a silent node the full node timeout. */
  void ended(SimNode gone) {
    BooleanSupplier led = fleet.voters.staysLed();
    if (fleet.gentle()) {
      fleet.voters.checkMajority();
      fleet.after(Fleet.NODE_TIMEOUT * 11 / 10, () -> fleet.staying().stream()
        .filter(node -> node.told.contains(gone.id)).findFirst().ifPresent(node -> {
          fleet.check(!led.getAsBoolean(), Guarantee.IN_TIME, () -> node + " still lists " + gone);
          ended(gone);
        }));
    }
  }

  /** Looks at one replica of the directory after each command. */
  final class Reader implements StateMachine {

    private final SimNode node;
    private final Directory directory;
    private String cluster = "";
    private long applied;
    private long reported;

    Reader(SimNode node, Directory directory) {
      this.node = node;
      this.directory = directory;
    }

    /** Empty until the replica is a member: a log may begin with the entries of an earlier cluster. */
    String cluster() {
      if (cluster.isEmpty()) {
        node.host.state(Directory.GROUP).filter(state -> state.configuration().member(state.id()).isPresent())
          .ifPresent(state -> cluster = state.configuration().clusterId());
      }
      return cluster;
    }

    private History history() {
      return clusters.computeIfAbsent(cluster(), id -> new History());
    }

    /** The nodes as far as this replica has applied the log. */
    List<String> listed() {
      return history().byIndex.floorEntry(applied).getValue();
    }

    /** True if the log has taken this node out. One that has stood still may get older answers first. */
    boolean missesItsRemoval() {
      return !history().byIndex.lastEntry().getValue().contains(node.id);
    }

    void connected() {
      reported = applied;
      fleet.check(node.told.equals(Set.copyOf(listed())), Guarantee.SAME_EVENTS,
        () -> node + " was told of " + node.told + ", but the log has " + listed());
    }

    void reported(String nodeId, List<String> nodes) {
      Map.Entry<Long, List<String>> next = history().byIndex.higherEntry(reported);
      if (next != null && next.getValue().equals(nodes) && node.told.size() == nodes.size()
        && node.told.contains(nodeId) == nodes.contains(nodeId)) {
        reported = next.getKey();
      } else {
        fleet.broken(Guarantee.SAME_EVENTS, node + " was told of " + node.told + " and sees " + nodes
          + " in that event, but next in the log is " + next);
      }
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      Future<Buffer> result = directory.apply(index, command);
      applied = index;
      if (!cluster().isEmpty() && index > history().lastIndex) {
        history().lastIndex = index;
        List<String> before = listed();
        List<String> after = directory.nodes().stream().map(Directory.Listing::id).toList();
        if (!after.equals(before)) {
          history().byIndex.put(index, after);
          before.stream().filter(id -> directory.node(id).isEmpty()).forEach(this::removed);
        }
      }
      return result;
    }

    private void removed(String id) {
      removals.merge(id, 1, Integer::sum);
      fleet.staying().stream().filter(live -> live.id.equals(id)).forEach(live -> {
        fleet.happens("falsely declared dead", live);
        fleet.check(!live.connected() || !live.replica().cluster().equals(cluster)
          || !live.awakeSince(fleet.now() - WAKING), Guarantee.ISOLATED_FIRST, () -> live + " is removed unawares");
      });
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return directory.snapshot();
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      fleet.coverage.count(node.connected() ? "snapshot restored while connected" : "snapshot restored");
      return directory.restore(index, chunks).andThen(restored -> applied = index);
    }
  }
}
