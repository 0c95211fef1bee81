package io.rafty.vertx.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Member;
import io.rafty.vertx.Simulated;
import java.util.List;
import org.junit.jupiter.api.Test;

@Simulated
class ZonedNodesTest {

  private final Fleet fleet = new Fleet(1);

  @Test
  void theVotesOfNodesThatStartZoneByZoneAreSpread() {
    for (String zone : List.of("x", "y", "z")) {
      fleet.options.setZone(zone);
      fleet.start(3);
      fleet.settle();
    }

    for (String group : Voters.GROUPS) {
      assertEquals(List.of("x", "x", "y", "y", "z"), Voters.states(group, fleet.nodes()).get(0).configuration()
        .members().stream().filter(member -> member.role().votes()).map(Member::zone).sorted().toList());
    }
  }
}
