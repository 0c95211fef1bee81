package io.rafty.vertx.internal.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests at which entries the servers begin their snapshots. */
class SnapshotStaggerTest {

  private static final long DISTANCE = 124_000_000;
  private static final long LAST_INDEX = 20_000_000;
  private static final Configuration MEMBERS = new Configuration("c1", List.of(member("a", MemberRole.VOTER),
    member("b", MemberRole.VOTER), member("c", MemberRole.VOTER), member("d", MemberRole.LEARNER)));

  private static Member member(String id, MemberRole role) {
    return new Member(id, "at-" + id, role, 0);
  }

  private static SnapshotStagger stagger(String id, long snapshotBytes) {
    SnapshotStagger stagger = new SnapshotStagger(id, () -> MEMBERS);
    stagger.stored(snapshotBytes);
    return stagger;
  }

  /**
   * Returns the indexes at which a server takes early snapshots. Its previous snapshot ends at {@code first}, and it
   * applies entries in batches of 100.
   */
  private static List<Long> turns(SnapshotStagger stagger, long first, int entryBytes) {
    List<Long> turns = new ArrayList<>();
    long previous = first;
    for (long index = first; index < LAST_INDEX; index += 100) {
      long bytes = (index - previous) * entryBytes;
      if (bytes >= DISTANCE + 100L * entryBytes) {
        return turns;
      }
      if (stagger.isOwnTurn(index, bytes, DISTANCE)) {
        assertTrue(bytes >= DISTANCE * 3 / 4, "at most a quarter early");
        turns.add(index);
        previous = index;
        stagger.stored(DISTANCE);
      }
    }
    return turns;
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 230, 237, 1_000})
  void theTurnsOfVotersStayApartWhereverTheirLastSnapshotsWere(int entryBytes) {
    long entries = DISTANCE / entryBytes;
    for (long shift : List.of(0L, 1_234L, entries / 3)) {
      List<Long> all = Stream.of("a", "b", "c")
        .flatMap(id -> turns(stagger(id, DISTANCE), shift * (id.charAt(0) - 'a'), entryBytes).stream()).sorted()
        .toList();
      assertTrue(all.size() >= 3 * (LAST_INDEX / entries - 1), "each snapshot is taken at a turn");
      for (int i = 1; i < all.size(); i++) {
        assertTrue(all.get(i) - all.get(i - 1) >= entries / 24 - 100, all.subList(i - 1, i + 1)::toString);
      }
    }
  }

  @Test
  void smallSnapshotsLearnersAndSingleVotersAreNotEarly() {
    assertEquals(List.of(), turns(stagger("a", SnapshotStagger.MIN_SNAPSHOT_BYTES - 1), 0, 230));
    assertEquals(List.of(), turns(stagger("d", DISTANCE), 0, 230));
    SnapshotStagger alone =
      new SnapshotStagger("a", () -> new Configuration("c1", List.of(member("a", MemberRole.VOTER))));
    alone.stored(DISTANCE);
    assertEquals(List.of(), turns(alone, 0, 230));
  }

  @Test
  void aFailedSnapshotIsNotRepeatedAtOnce() {
    SnapshotStagger stagger = stagger("a", DISTANCE);
    long index = 0;
    while (!stagger.isOwnTurn(index, index * 230, DISTANCE)) {
      index += 100;
    }
    assertFalse(stagger.isOwnTurn(index + 100, 100 * 230, DISTANCE));
    assertFalse(turns(stagger, index + 100, 230).isEmpty());
  }
}
