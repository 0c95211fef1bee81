package io.rafty.vertx.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server is outvoted only if a majority of the voters has provably given another result. */
class OutvotingTest {

  private static final int LAST = 30;

  /** A server that has applied the entries after {@code from} up to {@code to}, with wrong results at some of them. */
  private record Replica(String id, MemberRole role, long from, long to, Map<Long, Long> wrong, int version,
                         boolean isLabelled, boolean showsOnlyDigests) {

    static Replica of(String id, MemberRole role, Map<Long, Long> wrong) {
      return new Replica(id, role, 0, LAST, wrong, 0, false, false);
    }

    static Replica random(String id, SplittableRandom random) {
      MemberRole role = random.nextInt(5) > 0 ? MemberRole.VOTER
        : random.nextBoolean() ? MemberRole.LEARNER : MemberRole.WITNESS;
      Map<Long, Long> wrong = LongStream.of(10, 20).filter(entry -> random.nextInt(3) == 0).boxed()
        .collect(Collectors.toMap(entry -> entry, entry -> entry << (8 * random.nextInt(2))));
      int history = random.nextInt(5);
      return new Replica(id, role, history == 0 ? 15 : 0, history == 1 ? 15 : LAST, wrong,
        random.nextInt(8) == 0 ? 1 : 0, random.nextInt(8) == 0, false);
    }

    long result(long entry) {
      return wrong.getOrDefault(entry, 0L);
    }

    boolean hasApplied(long entry) {
      return from < entry && entry <= to;
    }

    StateFingerprint fingerprint() {
      CommandOutcomeChecksum checksum = new CommandOutcomeChecksum();
      checksum.ofVersions(version);
      checksum.unknown(from);
      LongStream.rangeClosed(from + 1, to)
        .forEach(entry -> checksum.result(entry, showsOnlyDigests ? 0 : result(entry)));
      if (isLabelled) {
        checksum.markDivergedAt(5, id);
      }
      return checksum.fingerprint(to, !showsOnlyDigests ? Map.of() : LongStream.of(10, 20).filter(this::hasApplied)
        .boxed().collect(Collectors.toMap(entry -> new StateFingerprint.DigestKey(entry, "", version), this::result)));
    }

    Replica withDigests() {
      return new Replica(id, role, from, to, wrong, version, isLabelled, true);
    }
  }

  private static Configuration members(List<Replica> replicas) {
    return new Configuration("cluster",
      replicas.stream().map(each -> new Member(each.id, each.id, each.role)).toList());
  }

  private static ReplicaComparison compare(List<Replica> replicas, Configuration members) {
    return new ReplicaComparison(replicas.stream().filter(each -> each.role != MemberRole.WITNESS)
      .collect(Collectors.toMap(Replica::id, Replica::fingerprint)), members);
  }

  private static List<String> outvoted(List<Replica> replicas, Configuration members) {
    ReplicaComparison comparison = compare(replicas, members);
    return replicas.stream().map(Replica::id).filter(id -> comparison.outvotedAt(id, any -> true).isPresent()).toList();
  }

  /** The definition: more than half of the voters with a state have given one other result for some entry. */
  private static boolean isProven(Replica self, List<Replica> voters, Set<String> counted) {
    LongPredicate isOutvotedAt = entry -> voters.stream()
      .filter(voter -> counted.contains(voter.id) && voter.version == self.version && voter.hasApplied(entry)
        && voter.result(entry) != self.result(entry))
      .collect(Collectors.groupingBy(voter -> voter.result(entry), Collectors.counting())).values().stream()
      .anyMatch(count -> 2 * count > voters.size());
    return LongStream.rangeClosed(self.from + 1, self.to).anyMatch(isOutvotedAt);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void nobodyIsOutvotedWithoutProof(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int found = 0;
    for (int round = 0; round < 3_000; round++) {
      boolean digests = random.nextInt(4) == 0;
      List<Replica> replicas = IntStream.range(0, random.nextInt(2, 8)).mapToObj(i -> Replica.random("s" + i, random))
        .map(each -> digests ? each.withDigests() : each).toList();
      List<Replica> voters = replicas.stream().filter(each -> each.role == MemberRole.VOTER).toList();
      Set<String> counted = replicas.stream().map(Replica::id).filter(id -> random.nextInt(8) > 0)
        .collect(Collectors.toSet());
      ReplicaComparison comparison = compare(replicas, members(replicas));
      for (Replica self : replicas) {
        if (comparison.outvotedAt(self.id, counted::contains).isPresent()) {
          found++;
          assertTrue(isProven(self, voters, counted), () -> self.id + " among " + replicas + ", counting " + counted);
        }
      }
    }
    assertTrue(found > 100, "only " + found + " servers were outvoted");
  }

  private static List<Replica> voters(long... errors) {
    return IntStream.range(0, errors.length)
      .mapToObj(i -> Replica.of("s" + i, MemberRole.VOTER, Map.of(10L, errors[i]))).toList();
  }

  @Test
  void readReplicasThatAgreeWithAWrongVoterAreOutvotedWithIt() {
    List<Replica> replicas = new ArrayList<>(voters(0, 0, 1));
    List.of("t1", "t2").forEach(id -> replicas.add(Replica.of(id, MemberRole.LEARNER, Map.of(10L, 1L))));
    assertEquals(List.of("s2", "t1", "t2"), outvoted(replicas, members(replicas)));
    assertEquals(Set.of("s2", "t1", "t2"), compare(replicas, members(replicas)).diverged().keySet());
  }

  @Test
  void aChangeOfMembersNeedsAMajorityOfTheOldAndOfTheNewVoters() {
    List<Replica> replicas = voters(0, 0, 1, 1, 1);
    assertEquals(List.of("s0", "s1"), outvoted(replicas, members(replicas)));
    assertEquals(List.of(),
      outvoted(replicas, members(replicas.subList(0, 3)).jointWith(members(replicas).members())));
  }

  @Test
  void votersThatHaveSinceSplitAreNoMajority() {
    List<Replica> replicas = List.of(Replica.of("a", MemberRole.VOTER, Map.of(10L, 1L)),
      new Replica("b", MemberRole.VOTER, 0, 15, Map.of(), 0, false, false),
      Replica.of("c", MemberRole.VOTER, Map.of()), Replica.of("d", MemberRole.VOTER, Map.of(20L, 1L)));
    assertEquals(List.of(), outvoted(replicas, members(replicas)));
  }

  @Test
  void aCommandThatOnlySomeServersCanDecodeOutvotesNeitherSide() {
    CommandOutcomeChecksum old = new CommandOutcomeChecksum();
    old.unreadable(1);
    CommandOutcomeChecksum upgraded = new CommandOutcomeChecksum();
    upgraded.result(1, 7);
    for (CommandOutcomeChecksum third : List.of(old, upgraded)) {
      ReplicaComparison comparison = new ReplicaComparison(Map.of("s0", old.fingerprint(1, Map.of()),
        "s1", upgraded.fingerprint(1, Map.of()), "s2", third.fingerprint(1, Map.of())), members(voters(0, 0, 0)));
      assertTrue(comparison.outvotedAt("s0", any -> true).isEmpty());
      assertTrue(comparison.outvotedAt("s1", any -> true).isEmpty());
    }
  }
}
