package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** By its own timeouts, the follower of an idle group would wait for 25 seconds or more. */
class IdleGroupsTrial {

  @Test
  void anIdleGroupSoonNoticesThatTheNetworkIsSilent(@TempDir Path folder) {
    try (GroupServers world = new GroupServers(folder)) {
      world.deploy("a");
      // a group is idle after three seconds, which its state does not show
      await(world.vertx.timer(5000));
      long begin = System.nanoTime();
      world.wires.forEach(CutWire::freeze);
      until("no node knows a leader", () -> world.states("a").stream().allMatch(state -> state.leaderId().isEmpty()));
      long millis = (System.nanoTime() - begin) / 1_000_000;
      System.out.println("an idle group noticed the silence after " + millis + " ms");
      assertTrue(millis < 10_000, millis + " ms");
    }
  }
}
