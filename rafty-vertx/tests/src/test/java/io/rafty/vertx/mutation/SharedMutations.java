package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.mutation.Mutation.edits;

import io.rafty.vertx.sim.SharedRun;
import java.util.List;
import java.util.stream.Stream;

/** Planted bugs in shared data. Clients notice all but two of them, without a reference copy of the code. */
final class SharedMutations {

  static final Trial CLIENTS = (seed, plant) -> new SharedRun(seed, plant).brief().withoutReference()
    .run();
  private static final Trial REPLICAS = (seed, plant) -> new SharedRun(seed, plant).brief().run();
  private static final UnitTestTrial JOBS = new UnitTestTrial("scenario/shared/PeriodicJobSimulationTest",
    "theRulesHoldUnderFaultsAndDeployments", "one period apart");

  private SharedMutations() {
  }

  /** Begins with a seed that is known to show the bug, because few seeds do. */
  private static Trial from(long first) {
    return (seed, plant) -> CLIENTS.run(first + seed, plant);
  }

  static List<Mutation> all() {
    return Stream.of(holders(), reasons(), variables(), limits(), times(), watches(), discovery(), replicas())
      .flatMap(List::stream).toList();
  }

  private static Mutation seen(String name, String promise, String file, String text, String instead,
                               String... caught) {
    return edit(name, promise, "shared/" + file, text, instead, caught).by(CLIENTS);
  }

  private static List<Mutation> holders() {
    return List.of(
      seen("Tokens begin anew at a snapshot", "Tokens", "state/CommonState", "revision = atRevision;", "revision = 0;",
        "fencing", "one holder", "linearizability", "reasons"),
      seen("A lease is over before its holder says so", "Leases", "state/Leases",
        "add(new Lease(id, lease.ttl(), common.time() + lease.ttl(),",
        "add(new Lease(id, lease.ttl(), common.time() + lease.ttl() / 4,", "fencing", "one holder",
        "discovery"),
      seen("A holder takes its lease for longer than it is", "Leases", "access/LeaseKeeper",
        "Math.max(held.validUntil, sent + valid)", "access.env().now() + valid + valid / 4", "fencing", "one holder"),
      seen("Who waits is served while others hold", "One holder", "state/Semaphores",
        " || semaphore.held() >= semaphore.permits()", "", "fencing", "one holder"),
      seen("An election has two leaders", "One leader", "locks/Locks", "lease, fullName, 1,", "lease, fullName, 2,",
        "one holder", "linearizability"),
      seen("Nobody is told that a lock or leadership was lost", "Lost signal", "access/LeaseKeeper",
        "whenLost.add(lost);", "whenLost.add(() -> { });", "lost signal", "liveness").by(from(4)),
      seen("A server is asked who leads that may know of an old one", "Linearizable reads", "locks/Locks",
        "access.read(new Query.Holders(fullName))", "access.local(new Query.Holders(fullName))", "linearizability"));
  }

  private static List<Mutation> reasons() {
    return List.of(
      seen("A timeout blames a server that only waits", "Reasons", "state/Semaphores",
        "Contention.of(queues.at(first),", "Contention.of(claim.granted(queues.at(first).token()),", "reasons"),
      seen("A timeout does not wait for the leader's answer", "Reasons", "locks/LockRequest",
        "awaitLastAnswer(LAST_ANSWER_MILLIS);", "awaitLastAnswer(0);", "reasons"));
  }

  private static List<Mutation> limits() {
    return List.of(
      seen("Keys are read as text", "Any key", "format/Bytes",
        "bytes.toString(StandardCharsets.ISO_8859_1)", "bytes.toString()", "keys"),
      seen("The limits of the sender are ignored", "Limits", "state/State",
        "limited.capacity()", "Capacity.IMPLIED", "limits"),
      seen("A write that needs no room is refused", "Limits", "state/CommonState",
        "moreItems > 0 && ", "", "limits"),
      edit("Entries from a snapshot do not count", "Equal replicas", "shared/state/SharedSnapshot",
        "state.maps().add(Entry.read(in));", "state.common().free(state.maps().add(Entry.read(in)));", "equal replicas")
        .by(REPLICAS));
  }

  private static List<Mutation> variables() {
    return List.of(
      seen("A map is read from a server that may be behind", "Linearizable reads", "maps/SharedMap",
        "access.read(new Query.Get(", "access.local(new Query.Get(", "linearizability"),
      seen("All of a map is read from a server that may be behind", "Linearizable reads", "access/PagedMapReader",
        "access.read(listing.query)", "access.local(listing.query)", "linearizability",
        "discovery"),
      seen("A write does not ask for the value that it expects", "Conditional writes", "format/Condition",
        "entry.isPresent() && entry.get().value().equals(value)", "entry.isPresent()", "linearizability"),
      seen("A write where nothing is takes the place of what is there", "Conditional writes", "format/Condition",
        "case ABSENT -> entry.isEmpty();", "case ABSENT -> true;", "linearizability"),
      seen("A counter is set whatever it is", "Conditional writes", "state/State",
        "now == swap.expected() ? set", "now >= 0 ? set", "linearizability"),
      seen("A counter is read from a server that may be behind", "Linearizable reads", "maps/RaftCounter",
        "access.read(", "access.local(", "counting", "linearizability"));
  }

  private static List<Mutation> times() {
    return List.of(
      seen("An entry stays for ever", "Time to live", "state/Maps",
        "byExpiry.add(entry);", "", "time to live"),
      seen("An entry goes after half its time", "Time to live", "state/Maps",
        "common.time() + put.ttl();", "common.time() + put.ttl() / 2;", "time to live"),
      seen("The leader brings the time too late", "Time to live", "SharedStateMachine",
        "new Alarm(Math.max(due,", "new Alarm(Math.max(due + 400,", "time to live"),
      JOBS.catches("A job runs again before its period has passed", "shared/jobs/PeriodTrigger",
        "encode(), periodMillis)", "encode(), periodMillis * 9 / 10)"));
  }

  private static List<Mutation> watches() {
    return List.of(
      seen("Watchers do not hear of what has expired", "Watches", "state/Maps",
        "addChange(kind, entry, common.next(), Optional.empty());",
        "if (kind == Kind.REMOVED) addChange(kind, entry, common.next(), Optional.empty());", "watching",
        "discovery"),
      seen("Watchers do not hear of what a snapshot has brought", "Watches", "SharedStateMachine",
        "polls.wakeAll();\n      return", "polls.begin(state);\n      polls.wakeAll();\n      return", "watching",
        "discovery", "time to live").by(from(5)));
  }

  private static List<Mutation> discovery() {
    return List.of(
      seen("An instance is listed after its server is gone", "Discovery", "state/State",
        " || maps.endOne(ending)", "", "discovery"),
      seen("A registration that was lost does not come back", "Discovery", "services/ServiceRegistration",
        "unlist();\n      access.later(1, this::attempt);", "unlist();", "liveness")
        .by(from(2)),
      seen("A registration that was lost is not ended when it is closed", "Found here", "access/LeaseKeeper",
        "return current.map(held -> access",
        "return current.filter(HeldLease::valid).map(held -> access", "discovery"),
      seen("Watchers of a service do not hear who goes", "Discovery", "services/Services",
        "() -> entries.remove(change.key())", "() -> { }", "discovery"));
  }

  private static List<Mutation> replicas() {
    return List.of(edits("Leases end by each server's own count of time", "Equal replicas", List.of(
      new MutatedSources.Edit("shared/SharedStateMachine", "private State state;",
        "private State state;\n  private long own;"),
      new MutatedSources.Edit("shared/SharedStateMachine", "state.apply(clusterMillis, readable)",
        "state.apply(clusterMillis + own++, readable)")), "equal replicas", "discovery", "time to live")
      .by(REPLICAS));
  }
}
