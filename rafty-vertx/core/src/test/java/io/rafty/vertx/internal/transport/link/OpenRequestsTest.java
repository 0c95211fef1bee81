package io.rafty.vertx.internal.transport.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandRequest;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** How groups whose leaders do not respond share the room of a connection. */
class OpenRequestsTest {

  private static final Buffer COMMAND = Buffer.buffer("command");

  private final OpenRequests requests = new OpenRequests(WireLimits.ofGroups(new RaftOptions()));

  private static PendingCall<?, ?> batch(String group) {
    return new PendingCall<>(group, RaftCall.COMMAND_BATCH,
      new CommandBatchRequest("c1", Collections.nCopies(CommandBatchRequest.MAX_COMMANDS, COMMAND), 1));
  }

  private void sendBatchesUntilFull(int groups) {
    for (int group = 0; group < groups; group++) {
      PendingCall<?, ?> batch = batch("group-" + group);
      while (!requests.full(batch)) {
        requests.begin(batch);
      }
    }
  }

  @Test
  void aGroupCanSendOneBatchWhileOthersUseAllRoomForCommands() {
    sendBatchesUntilFull(20);

    assertFalse(requests.full(batch("other")));
    requests.begin(batch("other"));
    assertTrue(requests.full(batch("other")));
  }

  @Test
  void theBatchesOfManyGroupsLeaveRoomForHeartbeatsAndSingleCommands() {
    sendBatchesUntilFull(1_000);

    assertFalse(requests.full(new PendingCall<>(Frames.NO_GROUP, RaftCall.PULSE, 1L)));
    assertFalse(requests.full(new PendingCall<>("other", RaftCall.COMMAND,
      new CommandRequest("c1", CommandRequest.Kind.COMMAND, COMMAND, 1))));
  }
}
