package io.rafty.vertx.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class WarmUpTest {

  @Test
  void twoLeadersAreElectedInTurnAndBothServeRequests() {
    assertEquals(Optional.of(8), WarmUp.run(), "a command and a read, at leader and follower, under each leader");
  }

  @Test
  void everyRunHasTheSameResult() {
    assertEquals(WarmUp.run(), WarmUp.run());
  }
}
