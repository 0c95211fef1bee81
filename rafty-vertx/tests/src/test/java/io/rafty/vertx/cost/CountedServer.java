package io.rafty.vertx.cost;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.http.GroupRouter;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.GroupLogs;
import io.rafty.vertx.sim.transport.SimProcess;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A server with the default options, put together as {@code RaftVerticle} or {@code RaftGroups} does it. */
final class CountedServer {

  private static final int JOURNAL_BYTES = 64 << 20;
  private static final long CHECKPOINT_MILLIS = 30_000;
  private static final int IDLE_SLOWDOWN = 50;
  private static final Future<Buffer> NO_RESULT = Future.succeededFuture(Buffer.buffer());
  private static final StateMachine MACHINE = (index, command) -> NO_RESULT;

  private final SimProcess process;
  private final RaftOptions options;
  private final Supplier<Disk> disks;
  private final HttpPeers peers;
  private final List<LocalNode> nodes = new ArrayList<>();

  CountedServer(SimProcess process, RaftOptions options, int groups, Supplier<Disk> disks) {
    this.process = process;
    this.options = new RaftOptions(options).setSecurity(new SecurityOptions().setInsecure(true));
    this.disks = disks;
    this.peers = HttpPeers.create(process.vertx(), options);
    if (groups == 1) {
      LocalNode node = start(options, FileLog.create(disks.get(), options.getSegmentBytes()), peers,
        HostSettings.standalone());
      RaftRouter.create(process.vertx(), node, this.options).mountPeers(process.router());
    } else {
      startGroups(groups);
    }
  }

  private void startGroups(int groups) {
    GroupRouter router = GroupRouter.create(process.vertx(), options);
    router.mountPeers(process.router());
    GroupLogs logs = new GroupLogs(disks.get(), JOURNAL_BYTES);
    AtomicInteger busyLeaders = new AtomicInteger();
    for (int group = 0; group < groups; group++) {
      String name = name(group);
      RaftOptions own = new RaftOptions(options).setIdleSlowdown(IDLE_SLOWDOWN)
        .setAddress(options.getAddress() + GroupName.path(name))
        .setPeers(options.getPeers().stream().map(peer -> peer + GroupName.path(name)).toList());
      LocalNode node = start(own, logs.of(name, disks.get(), options.getSegmentBytes()),
        peers.group(name, options.getPeers()), HostSettings.forGroup(busyLeaders, () -> false));
      router.mount(name, node, process.router(), process.router());
    }
    Runnable pulse = peers.pulse(silent -> {
      for (int group = 0; group < groups; group++) {
        nodes.get(group).missing(silent + GroupName.path(name(group)));
      }
    });
    process.vertx().setPeriodic(options.getMaxElectionTimeout(), due -> pulse.run());
    process.vertx().setPeriodic(CHECKPOINT_MILLIS, due -> logs.checkpoint());
  }

  private static String name(int group) {
    return "group-" + group;
  }

  private LocalNode start(RaftOptions own, Log log, PeersProvider reached, HostSettings hostContext) {
    LocalNode node = LocalNode.create(process, own, log, FileSnapshots.create(disks.get()), StateMachines.of(MACHINE),
      reached, hostContext);
    nodes.add(node);
    node.start();
    return node;
  }

  String id() {
    return options.getNodeId();
  }

  SimProcess process() {
    return process;
  }

  LocalNode node(int group) {
    return nodes.get(group);
  }
}
