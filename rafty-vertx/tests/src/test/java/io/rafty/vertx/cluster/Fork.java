package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A fork of the shared data, caused by an operator who declares running nodes dead. This class has its own checks,
 * since {@link LocksAndCounters} would rightly object that the data is served without a majority.
 */
final class Fork {

  /** The nodes that are cut off, and wrongly believe that the other nodes are dead. */
  final List<SimNode> mistaken = new ArrayList<>();
  final List<SimNode> others = new ArrayList<>();

  private final Fleet fleet;

  Fork(Fleet fleet, int size, int cutOff) {
    this.fleet = fleet;
    List<SimNode> all = fleet.start(size);
    fleet.awaitJoins();
    put(all.get(0), "before");
    fleet.run(2 * NODE_TIMEOUT);
    mistaken.addAll(fleet.some(cutOff));
    all.stream().filter(node -> !mistaken.contains(node)).forEach(others::add);
    fleet.dns(1, asker -> Fleet.addresses(others.contains(asker) ? others : mistaken));
    fleet.isolate(others);
    fleet.run(3 * NODE_TIMEOUT);
    fleet.operator.declareDead(mistaken.get(0), others).await();
    if (2 * cutOff == size) {
      fleet.operator.declareDead(others.get(0), mistaken).await();
    }
    fleet.run(3 * NODE_TIMEOUT);
  }

  /** Starts more nodes on each side. Then each side writes. */
  void grow(int moreMistaken, int moreOthers) {
    mistaken.addAll(fleet.start(moreMistaken));
    others.addAll(fleet.start(moreOthers));
    fleet.isolate(others);
    fleet.awaitJoins();
    put(mistaken.get(0), "mistaken");
    put(others.get(0), "others");
  }

  void heal() {
    fleet.heal();
    fleet.run(4 * NODE_TIMEOUT);
  }

  void checkThatTheMajorityServes() {
    others.forEach(this::checkData);
    mistaken.forEach(node -> fleet.check(node.setAside(), Guarantee.LOCKS_AND_COUNTERS,
      () -> node + " has not set its data aside: " + node.manager.overview().trouble()));
    fleet.run(0);
  }

  /** An operator stops one side of the fork. The other side must still serve every write that it has acknowledged. */
  void choose(boolean keepMistaken) {
    (keepMistaken ? others : mistaken).forEach(SimNode::leave);
    fleet.run(3 * NODE_TIMEOUT);
    (keepMistaken ? mistaken : others).forEach(this::checkData);
  }

  /** A node that is on neither side must have the data of the majority. */
  void checkData(SimNode reader) {
    Set<String> written = Set.of("before", mistaken.contains(reader) ? "mistaken" : "others");
    Future<Set<String>> keys = reader.await(node -> node.manager.sharedData()
      .compose(data -> data.getAsyncMap("map")).compose(map -> map.keys()));
    if (!written.equals(keys.result())) {
      throw fleet.broken(Guarantee.LOCKS_AND_COUNTERS, reader + " finds " + keys + " instead of " + written);
    }
  }

  private void put(SimNode writer, String key) {
    Future<Void> written = writer.await(node -> node.manager.sharedData().compose(data -> data.getAsyncMap("map"))
      .compose(map -> map.put(key, Buffer.buffer(key))));
    if (written.failed()) {
      throw fleet.broken(Guarantee.HEALS, writer + " cannot write: " + written.cause());
    }
  }
}
