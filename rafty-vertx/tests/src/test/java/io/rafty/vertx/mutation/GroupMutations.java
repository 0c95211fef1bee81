package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.FUZZER;
import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.scenario.faults.Exodus;
import io.rafty.vertx.sim.IdleGroup;
import io.rafty.vertx.sim.SimRun;
import java.util.List;

/** Planted bugs that show only in idle groups, with a shared journal, or when servers leave permanently. */
final class GroupMutations {

  private static final String LEASES = "Dissertation 6.4.1";
  private static final String DEPOSED = "deposed leaders";
  private static final UnitTestTrial JOURNAL = new UnitTestTrial("log/JournalCrashTest", "playVariedHistory",
    "durability");
  private static final UnitTestTrial REGISTRY = new UnitTestTrial("internal/groups/RegistryCrashTest",
    "aDurableEntrySurvivesAllCrashesAndLeftovers", "a deleted group stays deleted");

  private GroupMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A lease is stretched with the heartbeats of an idle leader", LEASES, "protocol/raft/Lease",
        "(options.getMinElectionTimeout() *", "(options.getIdleSlowdown() * options.getMinElectionTimeout() *", DEPOSED)
        .by(IdleGroup::run),
      edit("A leader that wakes takes silence for a lease", LEASES, "protocol/raft/Quiescence",
        "wokeAt = replica.now();",
        "wokeAt = replica.now(); followers.all().forEach(each -> each.confirmed(new Ready.Round(0, wokeAt)));", DEPOSED)
        .by(IdleGroup::run),
      edit("A follower sleeps on when its leader's server is silent", "Groups", "node/loop/LocalNode",
        " || now.leaderId().equals(Optional.of(member.id()))", "", IdleGroup.SHARED_HEARTBEAT).by(IdleGroup::run),
      edit("A follower that is woken keeps its long timeout", "Groups", "protocol/raft/ElectionTimer",
        "      renew();\n      Election.rouse", "      Election.rouse", IdleGroup.SHARED_HEARTBEAT).by(IdleGroup::run),
      edit("What only the journal has is forgotten at a start", "Groups", "log/JournaledLog",
        ".compose(this::replay)", "", "durability")
        .by((seed, plant) -> new SimRun(SimRun.withJournal(seed), plant).run()),
      JOURNAL.catches("A parked backlog keeps the tail of an unfinished file", "storage/journal/JournalFolder",
        "disk.list().contains(UNFINISHED)", "false"),
      last("The last server goes before the removal of the others is committed",
        "replica.membership().index() <= replica.commitIndex()", "true"),
      last("The last voter goes, and leaves learners behind", "member.role().witnesses()", "!member.role().votes()"),
      edit("The last server waits for its witness to take over", "Servers that come and go", "protocol/members/Leaving",
        "member.role().witnesses()", "false", "liveness").by(Exodus::run),
      edit("A late acknowledgement from a lost disk counts for the new one", "Dissertation 11.7.2",
        "protocol/raft/Followers", ".filter(each -> each.server().equals(server))", "", "acknowledgements").by(FUZZER),
      REGISTRY.catches("The new file of the registry of groups is not synced into its folder", "groups/RegistryFile",
        "if (first) {", "if (false) {"));
  }

  private static Mutation last(String name, String text, String instead) {
    return edit(name, "Servers that come and go", "protocol/members/Leaving", text, instead, "true departures")
      .by(Exodus::run);
  }
}
