package io.rafty.vertx.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.node.PassingTime;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A leader in a crowd rejects all commands, as it does when it is overloaded. */
class GatheringTest {

  private static final int ENDLESS = 20;

  private final PassingTime clock = new PassingTime();
  private final List<String> rejected = new ArrayList<>();
  private final Gathering gathering = new Gathering(new AtomicInteger(100), 100, (command, now) -> {
    rejected.add(command.body().toString());
    command.handler().fail("overloaded");
  });

  @Test
  void callersThatRetryNeitherOvertakeHeldCommandsNorKeepTheTurnFromEnding() {
    gathering.turn(clock, () -> true);
    sendUntilRejectedAtOnce("a");
    sendUntilRejectedAtOnce("b");
    gathering.turn(clock, () -> false);
    assertEquals(List.of("a", "b", "a again", "b again"), rejected);
  }

  private void sendUntilRejectedAtOnce(String command) {
    Promise<Buffer> answer = Promise.promise();
    if (gathering.holds()) {
      gathering.hold(clock.now(), new Gathering.Command(Buffer.buffer(command), 0, answer));
    } else {
      rejected.add(command);
      answer.fail("overloaded");
    }
    if (!answer.future().failed() && rejected.size() < ENDLESS) {
      answer.future().onFailure(later -> sendUntilRejectedAtOnce(command + " again"));
    }
  }
}
