package io.rafty.vertx.sim;

import io.rafty.vertx.sim.fault.Fault;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Failures of links, processes and disks. */
public final class Faults {

  private final Chaos chaos;
  private final SimCluster cluster;

  Faults(Chaos chaos, SimCluster cluster) {
    this.chaos = chaos;
    this.cluster = cluster;
  }

  public static Optional<SimServer> randomServer(SimCluster cluster, RandomGenerator random) {
    List<SimServer> running = cluster.servers().stream().filter(SimServer::running).toList();
    return running.isEmpty() ? Optional.empty() : Optional.of(running.get(random.nextInt(running.size())));
  }

  private Optional<SimServer> randomServer(Fault fault) {
    return randomServer(cluster, fault.random());
  }

  /** The leader in half of the cases, since faults of leaders find the most bugs. */
  private Optional<SimServer> victim(Fault fault) {
    return fault.random().nextBoolean() ? cluster.leader() : randomServer(fault);
  }

  void partition(Fault fault) {
    List<String> one = new ArrayList<>();
    List<String> other = new ArrayList<>();
    boolean alone = fault.random().nextBoolean();
    String victim = victim(fault).map(SimServer::id).orElse("1");
    for (SimServer server : cluster.servers()) {
      boolean here = alone ? server.id().equals(victim) : fault.random().nextBoolean();
      (here ? one : other).add(server.id());
    }
    cluster.coverage().count("partitions");
    chaos.tell(fault, "partition of " + one + " from " + other);
    cluster.partition(one, other);
    chaos.endLater(fault, "healed", 8_000, cluster::heal);
  }

  void cutOneWay(Fault fault) {
    randomServer(fault).ifPresent(from -> randomServer(fault).ifPresent(to -> {
      cluster.coverage().count("links cut one way");
      chaos.tell(fault, from, "link cut from " + from.id() + " to " + to.id());
      cluster.tell(from, Kind.CUT, to.id(), "reaches " + to.id() + " no more");
      cluster.network().cut(from.id(), to.id());
      chaos.endLater(fault, "open", 6_000, () -> {
        cluster.tell(from, Kind.JOIN, to.id(), "reaches " + to.id() + " again");
        cluster.network().join(from.id(), to.id());
      });
    }));
  }

  void slowLink(Fault fault) {
    randomServer(fault).ifPresent(from -> randomServer(fault).ifPresent(to -> {
      cluster.coverage().count("slow links");
      long micros = fault.random().nextLong(2_000_000);
      chaos.tell(fault, from, "link from " + from.id() + " to " + to.id() + " slow by " + micros / 1000 + " ms");
      cluster.network().slow(from.id(), to.id(), micros);
      chaos.endLater(fault, "fast", 6_000, () -> cluster.network().slow(from.id(), to.id(), 0));
    }));
  }

  /** Commands are small here, so the links are narrow enough for them to queue up, and sometimes for heartbeats too. */
  void narrowLinks(Fault fault) {
    victim(fault).ifPresent(from -> {
      cluster.coverage().count("narrow links");
      long bits = 4_000L << fault.random().nextInt(7);
      long queueMicros = fault.random().nextLong(300_000);
      List<String> others = cluster.servers().stream().map(SimServer::id)
        .filter(id -> fault.random().nextInt(4) > 0).toList();
      chaos.tell(fault, from, "links from " + from.id() + " to " + others + " carry " + bits / 1000 + " kbit/s");
      others.forEach(to -> cluster.network().narrow(from.id(), to, bits, queueMicros));
      chaos.endLater(fault, "wide", 10_000, () -> others.forEach(to -> cluster.network().widen(from.id(), to)));
    });
  }

  /** Messages to the leader are stuck until it is replaced: commands arrive long after they were sent again. */
  void congestion(Fault fault) {
    cluster.leader().ifPresent(leader -> {
      cluster.coverage().count("congested leaders");
      long micros = fault.random().nextLong(2_000_000, 5_000_000);
      chaos.tell(fault, leader, "links to " + leader.id() + " slow by " + micros / 1000 + " ms");
      cluster.servers().forEach(from -> cluster.network().slow(from.id(), leader.id(), micros));
      chaos.endLater(fault, "fast", 3_000,
        () -> cluster.servers().forEach(from -> cluster.network().slow(from.id(), leader.id(), 0)));
    });
  }

  /** The other servers notice the broken connection at once; the next message opens a new one. */
  void reset(Fault fault) {
    victim(fault).ifPresent(from -> {
      cluster.coverage().count("connections reset");
      chaos.tell(fault, from, "connections of " + from.id() + " reset");
      cluster.servers().stream().filter(other -> fault.random().nextBoolean()).forEach(from::disconnectedFrom);
    });
  }

  void crash(Fault fault) {
    randomServer(fault).ifPresent(server -> {
      cluster.coverage().count("power failures");
      chaos.tell(fault, server, "power failure of " + server.id());
      chaos.downBy(server, fault);
      server.crash();
    });
  }

  void kill(Fault fault) {
    randomServer(fault).ifPresent(server -> {
      cluster.coverage().count("killed processes");
      chaos.tell(fault, server, "kill of " + server.id());
      chaos.downBy(server, fault);
      server.kill();
    });
  }

  void pause(Fault fault) {
    victim(fault).ifPresent(server -> {
      cluster.coverage().count("pauses");
      chaos.tell(fault, server, "pause of " + server.id());
      int life = server.lives();
      server.pause();
      long micros = fault.random().nextLong(6_000_000);
      fault.ends("goes on", cluster.world().micros() + micros);
      cluster.world().after(micros, () -> {
        if (server.running() && server.lives() == life) {
          server.resume();
        }
      });
    });
  }

  void blackout(Fault fault) {
    cluster.coverage().count("blackouts");
    chaos.tell(fault, "power failure of all");
    cluster.servers().stream().filter(SimServer::running).forEach(server -> {
      chaos.downBy(server, fault);
      server.crash();
    });
  }

  void disk(Fault fault) {
    victim(fault).ifPresent(server -> {
      SimDisk disk = server.disk();
      switch (fault.random().nextInt(3)) {
        case 0 -> {
          chaos.tell(fault, server, "next fsync of " + server.id() + " fails");
          disk.failNextForce(true);
        }
        case 1 -> {
          chaos.tell(fault, server, "disk of " + server.id() + " full");
          disk.failWrites(true);
          chaos.endLater(fault, "has room", 3_000, () -> server.disk().failWrites(false));
        }
        default -> stall(fault, server);
      }
    });
  }

  /** These faults must not stop a node: without a new snapshot, its log still has all entries. */
  void snapshotDisk(Fault fault) {
    randomServer(fault).ifPresent(server -> {
      SimDisk disk = server.snapshotDisk();
      switch (fault.random().nextInt(3)) {
        case 0 -> {
          chaos.tell(fault, server, "next fsync of a snapshot of " + server.id() + " fails");
          disk.failNextForce(true);
        }
        case 1 -> {
          chaos.tell(fault, server, "disk of snapshots of " + server.id() + " full");
          disk.failWrites(true);
          chaos.endLater(fault, "has room", 10_000, () -> server.snapshotDisk().failWrites(false));
        }
        default -> {
          cluster.coverage().count("stalled disks of snapshots");
          chaos.tell(fault, server, "disk of snapshots of " + server.id() + " stalled");
          disk.stall(true);
          chaos.endLater(fault, "works", 10_000, () -> server.snapshotDisk().stall(false));
        }
      }
    });
  }

  private void stall(Fault fault, SimServer server) {
    cluster.coverage().count("stalled disks");
    chaos.tell(fault, server, "disk of " + server.id() + " stalled");
    cluster.tell(server, Kind.STALL, "has a disk that does nothing");
    server.disk().stall(true);
    chaos.endLater(fault, "works", 4_000, () -> {
      cluster.tell(server, Kind.FLOW, "has a disk that works");
      server.disk().stall(false);
    });
  }
}
