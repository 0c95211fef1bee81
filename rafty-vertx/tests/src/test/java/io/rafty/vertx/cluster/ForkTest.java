package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Simulated;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator declares running nodes dead, so the shared data forks. Neither side may lose an acknowledged write. */
@Simulated
class ForkTest {

  private final Fleet fleet = new Fleet(1);

  @Test
  void theMajorityKeepsServingBesideALargerSideAndANewNodeCopiesItsData() {
    Fork fork = oneOfThreeGetsTwoMore();
    fork.heal();
    fork.checkThatTheMajorityServes();

    SimNode newcomer = fleet.start(1).get(0);
    fleet.run(2 * NODE_TIMEOUT);

    fork.checkData(newcomer);
  }

  @Test
  @Tag("full")
  void theDataThatIsSetAsideReturnsWhenTheReadyNodesAreStopped() {
    Fork fork = oneOfThreeGetsTwoMore();
    fork.heal();

    fork.choose(true);
  }

  @Test
  @Tag("full")
  void aMajorityThatHasAnOutageAtTheMergerKeepsItsData() {
    Fork fork = oneOfThreeGetsTwoMore();
    fleet.heal();
    fleet.drop(fork.others.get(0), fork.others.get(1));
    fleet.drop(fork.others.get(1), fork.others.get(0));
    fleet.run(6 * NODE_TIMEOUT);

    fork.heal();

    fork.checkThatTheMajorityServes();
  }

  @Test
  @Tag("full")
  void theLastNodeOfTheMajorityKeepsItsData() {
    Fork fork = oneOfThreeGetsTwoMore();
    fleet.kill(fork.others.get(1));
    fleet.run(NODE_TIMEOUT);

    fork.heal();
    fleet.run(4 * NODE_TIMEOUT);

    fork.checkData(fork.others.get(0));
  }

  @Test
  @Tag("full")
  void twoNodesThatEachTookTheOtherForGoneBothKeepTheirData() {
    Fork fork = new Fork(fleet, 2, 1);
    fork.grow(0, 0);

    fork.heal();

    List<SimNode> aside = fleet.nodes().stream().filter(SimNode::setAside).toList();
    assertEquals(1, aside.size());
    fork.choose(fork.mistaken.equals(aside));
  }

  private Fork oneOfThreeGetsTwoMore() {
    Fork fork = new Fork(fleet, 3, 1);
    fork.grow(2, 0);
    return fork;
  }
}
