package io.rafty.vertx.internal.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderBalancerTest {

  private static final long TIMEOUT = 1_000;

  private static Map<String, Long> groups(int count, long term) {
    Map<String, Long> terms = new HashMap<>();
    IntStream.range(0, count).forEach(number -> terms.put("g" + number, term));
    return terms;
  }

  /**
   * Plays one round of balancing, and returns the number of moves. All servers decide on the same counts, which is the
   * worst case.
   */
  private static int round(long now, List<LeaderBalancer> servers, List<Map<String, Long>> led) {
    List<Runnable> moves = new ArrayList<>();
    for (int from = 0; from < servers.size(); from++) {
      Map<String, Long> own = led.get(from);
      servers.get(from).leads(now, own);
      for (int to = 0; to < servers.size(); to++) {
        Map<String, Long> theirs = led.get(to);
        List<String> spare = servers.get(from).spare(now, "s" + to, theirs.size(), servers.size(), any -> true);
        assertTrue(spare.size() <= LeaderBalancer.MAX_MOVES_PER_ROUND);
        spare.forEach(group -> moves.add(() -> theirs.put(group, own.remove(group) + 1)));
      }
    }
    moves.forEach(Runnable::run);
    return moves.size();
  }

  @ParameterizedTest
  @CsvSource({"3, 60", "3, 61", "5, 103", "9, 100", "2, 3"})
  void leadersSpreadWithinAMinuteAndThenStay(int count, int groups) {
    List<LeaderBalancer> servers = IntStream.range(0, count).mapToObj(each -> new LeaderBalancer(TIMEOUT)).toList();
    List<Map<String, Long>> led = IntStream.range(0, count)
      .mapToObj(each -> groups(each == 0 ? groups : 0, 1)).toList();

    IntStream.range(0, 60).forEach(second -> round(second * TIMEOUT, servers, led));

    IntSummaryStatistics counts = led.stream().mapToInt(Map::size).summaryStatistics();
    assertTrue(counts.getMax() - counts.getMin() <= 1, counts::toString);
    assertEquals(0, IntStream.range(60, 600).map(second -> round(second * TIMEOUT, servers, led)).sum());
  }

  @Test
  void aGroupThatKeepsComingBackIsOfferedEverMoreSeldomUntilTheOtherServerRestarts() {
    LeaderBalancer balancer = new LeaderBalancer(TIMEOUT);
    int offers = 0;
    for (int second = 0; second < 3_600; second++) {
      balancer.leads(second * TIMEOUT, groups(2, 1));
      offers += balancer.spare(second * TIMEOUT, "slow", 0, 2, "g0"::equals).size();
    }
    assertEquals(8, offers);

    balancer.forget("slow");
    assertEquals(List.of("g0"), balancer.spare(3_600 * TIMEOUT, "slow", 0, 2, "g0"::equals));
  }
}
