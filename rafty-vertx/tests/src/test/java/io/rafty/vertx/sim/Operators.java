package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.sim.fault.Fault;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Changes that operators make to a cluster, and damage that they must repair. */
public final class Operators {

  private static final int LARGEST_CLUSTER = 7;
  static final int MAX_SERVERS = 10;

  private final Chaos chaos;
  private final SimCluster cluster;
  private final Mix mix;
  private final HandoverRequests handovers;
  private final MemberRequests changes;
  /** The changes that were made, or whose outcome is unknown. */
  private final List<MembershipChange> possible = new ArrayList<>();
  /** The requests to remove members without replacement that are not answered yet. */
  private final List<MembershipChange> removals = new ArrayList<>();
  private boolean fewVoters;

  Operators(Chaos chaos, SimCluster cluster, Mix mix) {
    this.chaos = chaos;
    this.cluster = cluster;
    this.mix = mix;
    this.handovers = new HandoverRequests(chaos.requests());
    this.changes = new MemberRequests(cluster, chaos.requests());
  }

  private Optional<SimServer> randomServer(Fault fault) {
    return Faults.randomServer(cluster, fault.random());
  }

  List<String> addresses() {
    return cluster.servers().stream().map(SimServer::address).toList();
  }

  void changeMembership(Fault fault) {
    switch (fault.random().nextInt(8)) {
      case 0 -> join(fault);
      case 1 -> remove(fault);
      case 2 -> move(fault);
      case 3 -> transfer(fault);
      case 4, 5 -> replace(fault);
      case 6 -> stop(fault);
      default -> loseDisk(fault);
    }
  }

  /** Names the new server after the fault, so that leaving out other faults does not change its name. */
  private void join(Fault fault) {
    if (cluster.servers().size() < LARGEST_CLUSTER) {
      cluster.coverage().count(cluster.network().isCut() ? "joins while the network is parted" : "joins");
      String id = "late" + fault.number();
      List<String> seeds = randomServer(fault).map(server -> List.of(server.address())).orElse(List.of("1"));
      chaos.tell(fault, id + " joins at " + seeds.get(0));
      cluster.add(id, seeds, clockRate(fault.random(), mix)).start();
    }
  }

  private void remove(Fault fault) {
    randomServer(fault).ifPresent(asked -> cluster.leader()
      .filter(leader -> leader.state().configuration().voters().size() > 3).ifPresent(leader -> {
        List<String> voters = leader.state().configuration().voters();
        String member = voters.get(fault.random().nextInt(voters.size()));
        SimServer leaver = cluster.server(leader.state().configuration().member(member).orElseThrow());
        if (fault.number() % 2 == 0 && leaver.running() && leaver.state().running()) {
          leave(fault, leaver, leader);
          return;
        }
        chaos.tell(fault, asked, asked.id() + " is asked to remove " + member);
        if (fault.random().nextBoolean()) {
          deafenAtNextChange(fault, leader);
        }
        change(asked, MembershipChange.NONE.removing(member)).onSuccess(done -> {
          cluster.coverage().count("members removed");
          cluster.world().tell(member + " is removed");
        });
      }));
  }

  /** Its supervisor starts it again afterwards, whether it is out or not. */
  private void leave(Fault fault, SimServer leaver, SimServer leader) {
    chaos.tell(fault, leaver, leaver.id() + " leaves");
    if (fault.random().nextBoolean()) {
      deafenAtNextChange(fault, leader);
    }
    MembershipChange change = MembershipChange.NONE.removing(leaver.name());
    possible.add(change);
    removals.add(change);
    chaos.downBy(leaver, fault);
    chaos.askedToLeave(leaver);
    leaver.leave(3_000).onSuccess(out -> removals.remove(change));
  }

  /** The others get the next configuration, but the leader never learns that, and steps down. */
  private void deafenAtNextChange(Fault fault, SimServer leader) {
    long until = cluster.world().millis() + 500;
    leader.node().onEvent(event -> {
      if (event instanceof RaftEvent.ConfigurationChanged && cluster.world().millis() < until && !chaos.isOver()) {
        cluster.coverage().count("leaders cut off in a change");
        cluster.servers().forEach(from -> cluster.network().cut(from.id(), leader.id()));
        chaos.endLater(fault, "healed", 8_000, cluster::heal);
      }
    });
  }

  Future<Configuration> change(SimServer asked, MembershipChange change) {
    possible.add(change);
    if (change.add().isEmpty()) {
      removals.add(change);
    }
    return changes.ask(asked, change).andThen(end -> removals.remove(change)).onFailure(failure -> {
      count(failure, RejectedException.Reason.CHANGE_IN_PROGRESS, "changes put off");
      if (failure instanceof RejectedException) {
        possible.remove(change);
      }
    });
  }

  /** A rejected request has no effect, and a member is only removed on request (guarantees). */
  void checkRejectedChanges(Configuration members) {
    for (ServerId gone : members.removed()) {
      if (members.member(gone.name()).isEmpty()
        && possible.stream().noneMatch(change -> change.remove().contains(gone.name()))) {
        throw new Violation("rejected changes", gone + " is removed, but every request to remove it was rejected");
      }
    }
  }

  private void transfer(Fault fault) {
    randomServer(fault).ifPresent(asked -> randomServer(fault).ifPresent(target -> {
      boolean best = fault.random().nextBoolean();
      chaos.tell(fault, asked, asked.id() + " is asked to hand leadership over to "
        + (best ? "the best" : target.id()));
      String leaderNow = cluster.leader().map(SimServer::id).orElse("");
      String before = cluster.leader().map(SimServer::name).orElse("");
      if (fault.random().nextInt(3) == 0) {
        cluster.network().cut(leaderNow, target.id());
        chaos.endLater(fault, "open", 3_000, () -> cluster.network().join(leaderNow, target.id()));
      }
      handovers.ask(asked, best ? Optional.empty() : Optional.of(target.name()))
        .onSuccess(leader -> {
          if (!leader.equals(before)) {
            cluster.coverage().count("leadership handed over");
          }
        })
        .onFailure(failure -> count(failure, RejectedException.Reason.TRANSFER_FAILED, "transfers given up"));
    }));
  }

  private void count(Throwable failure, RejectedException.Reason reason, String what) {
    if (failure instanceof RejectedException rejected && rejected.reason() == reason) {
      cluster.coverage().count(what);
    }
  }

  /** Replaces up to three voters in one step; or, by mistake, removes them without replacement. */
  private void replace(Fault fault) {
    randomServer(fault).ifPresent(asked -> cluster.leader()
      .filter(leader -> leader.state().configuration().voters().size() > 3).ifPresent(leader -> {
        MembershipChange wanted = replacement(fault, leader);
        chaos.tell(fault, asked, asked.id() + " is asked to change " + wanted.toJson());
        boolean itself = wanted.remove().contains(leader.name());
        change(asked, wanted)
          .onSuccess(done -> cluster.coverage().count(itself ? "leaders replaced" : "members replaced in one step"))
          .onFailure(failure -> count(failure, RejectedException.Reason.INVALID_CHANGE, "changes refused"));
      }));
  }

  private MembershipChange replacement(Fault fault, SimServer leader) {
    boolean mistaken = fault.random().nextInt(3) == 0 && allMembersAreIntact(leader);
    List<String> voters = new ArrayList<>(leader.state().configuration().voters());
    if (mistaken) {
      voters.removeIf(id -> id.equals(leader.name())
        || !cluster.server(leader.state().configuration().member(id).orElseThrow()).running());
    }
    MembershipChange change = MembershipChange.NONE;
    int count = Math.min(mistaken ? 3 : 1 + fault.random().nextInt(3), voters.size());
    for (int i = 0; i < count; i++) {
      change = change.removing(voters.remove(fault.random().nextInt(voters.size())));
      if (!mistaken && cluster.servers().size() < MAX_SERVERS) {
        String id = "late" + fault.number() + "abc".charAt(i);
        change = change.adding(id, id);
        cluster.add(id, addresses(), clockRate(fault.random(), mix)).start();
      }
    }
    fewVoters |= mistaken;
    return fault.random().nextInt(4) == 0 && !mistaken && majorityIsIntact(leader, change) ? change.forced() : change;
  }

  /** A change must not be forced if most of the remaining voters have lost their disks: no protocol survives that. */
  private boolean majorityIsIntact(SimServer leader, MembershipChange change) {
    Configuration members = leader.state().configuration();
    List<Member> left = members.members().stream().filter(member -> members.isVoter(member.id())
      && !change.remove().contains(member.id())).toList();
    return 2 * left.stream().map(cluster::server).filter(SimServer::running).count() > left.size()
      && allMembersAreIntact(leader);
  }

  private boolean allMembersAreIntact(SimServer leader) {
    Configuration members = leader.state().configuration();
    return members.members().stream().allMatch(member -> cluster.server(member).isIntact(member));
  }

  private void stop(Fault fault) {
    cluster.leader().ifPresent(leader -> {
      cluster.coverage().count("leaders stopped");
      chaos.tell(fault, leader, "stop of " + leader.id());
      chaos.downBy(leader, fault);
      leader.stop();
    });
  }

  /** Moves a server to a new address, to that of a server that is down, or swaps the addresses of two servers. */
  private void move(Fault fault) {
    // A server that moves before its cluster is founded is no longer at the address that the others know.
    randomServer(fault).filter(this::isMember).ifPresent(server -> {
      Optional<SimServer> down = cluster.servers().stream().filter(other -> !other.running()).findFirst();
      Optional<SimServer> other = randomServer(fault).filter(each -> each != server && isMember(each));
      int where = fault.random().nextInt(3);
      if (where == 0 && other.isPresent()) {
        swap(fault, server, other.get());
      } else if (where == 1 && down.isPresent()) {
        cluster.coverage().count("addresses used again");
        move(fault, server, down.get().address());
      } else {
        cluster.coverage().count("addresses changed");
        move(fault, server, server.id() + "@" + server.lives());
      }
    });
  }

  boolean isMember(SimServer server) {
    return !server.state().configuration().clusterId().isEmpty();
  }

  private void move(Fault fault, SimServer server, String address) {
    chaos.tell(fault, server, "move of " + server.id() + " to " + address);
    server.kill();
    server.moveTo(address);
    server.seeds(addresses());
    server.start();
  }

  private void swap(Fault fault, SimServer one, SimServer other) {
    cluster.coverage().count("addresses swapped");
    chaos.tell(fault, one, one.id() + " and " + other.id() + " swap addresses");
    String address = one.address();
    List.of(one, other).forEach(SimServer::kill);
    one.moveTo(other.address());
    other.moveTo(address);
    for (SimServer server : List.of(one, other)) {
      server.seeds(addresses());
      server.start();
    }
  }

  /**
   * Any minority of the disks may be lost, at any time and together with any other faults: in every configuration that
   * a server knows or that a requested removal leads to, a majority of the voters must keep their disks. No protocol
   * survives the loss of a majority. A learner counts as a voter when its own disk is at stake: the leader may promote
   * it before it can notice the loss.
   */
  boolean mayLoseItsDisk(SimServer victim) {
    return !fewVoters && cluster.servers().stream().filter(server -> server.lives() > 0).map(SimServer::latestMembers)
      .allMatch(members -> majorityRemains(members.voters(), members, victim)
        && (members.member(victim.name()).isEmpty() || majorityRemains(
          Stream.concat(members.voters().stream(), Stream.of(victim.name())).distinct().toList(), members, victim))
        && removals.stream().allMatch(change -> majorityRemains(
          members.voters().stream().filter(id -> !change.remove().contains(id)).toList(), members, victim))
        && (!members.joint() || majorityRemains(members.outgoingVoters(), members, victim)));
  }

  private boolean majorityRemains(List<String> voters, Configuration members, SimServer victim) {
    return voters.isEmpty() || 2 * voters.stream().filter(id -> members.member(id).filter(member ->
      cluster.server(member) != victim && cluster.server(member).isIntact(member) && !mayBeReplaced(member))
      .isPresent()).count() > voters.size();
  }

  /** True if another machine with its id waits to join: admitting it removes a vote, like the loss of a disk. */
  private boolean mayBeReplaced(Member member) {
    return cluster.servers().stream().anyMatch(other -> other.name().equals(member.id()) && other.hasNoCluster()
      && other != cluster.server(member));
  }

  private void loseDisk(Fault fault) {
    randomServer(fault).filter(this::mayLoseItsDisk).ifPresent(server -> {
      cluster.coverage().count("disks lost");
      chaos.tell(fault, server, "lost disk of " + server.id());
      chaos.downBy(server, fault);
      server.wipe();
      server.seeds(addresses());
    });
  }

  /** A disk with a flipped bit counts as lost: the node must refuse it, and an operator replaces it. */
  void flipBit(Fault fault) {
    randomServer(fault).filter(this::mayLoseItsDisk).ifPresent(server -> {
      chaos.tell(fault, server, "power failure of " + server.id() + " with a flipped bit on its disk");
      chaos.downBy(server, fault);
      boolean snapshot = fault.random().nextInt(3) == 0;
      if ((snapshot ? server.flipSnapshotBit(fault.random()) : server.flipBit(fault.random())).isEmpty()) {
        fault.describe("power failure of " + server.id());
      }
    });
  }

  public static double clockRate(RandomGenerator random, Mix mix) {
    return 1 + mix.drift() * (random.nextDouble() - 0.5) * 2;
  }
}
