package io.rafty.vertx.internal.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.internal.node.commands.CommandForwarder.Command;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.message.CommandBatchRequest;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which commands share a batch. The simulator tests what becomes of the batches. */
class CommandForwarderTest {

  private static Command command(String machine, int bytes, int hops, boolean mayShare) {
    Envelope envelope = new Envelope.Writer(machine).plain(Buffer.buffer(new byte[bytes]));
    return new Command(envelope, hops, mayShare, (answer, failure) -> { });
  }

  private static List<Integer> sizesOfBatches(List<Command> commands) {
    List<Integer> sizes = new ArrayList<>();
    for (int from = 0; from < commands.size(); from += sizes.getLast()) {
      sizes.add(CommandForwarder.endOfBatch(commands, from) - from);
    }
    return sizes;
  }

  @Test
  void onlyConsecutiveCommandsWithTheSameStateMachineAndHopsShareABatch() {
    Command usual = command("a", 1, 0, true);
    Command alone = command("a", 1, 0, false);

    assertEquals(List.of(3), sizesOfBatches(List.of(usual, usual, command("a", 9, 0, true))));
    for (Command other : List.of(command("b", 1, 0, true), command("", 1, 0, true), command("a", 1, 1, true), alone)) {
      assertEquals(List.of(2, 1, 2), sizesOfBatches(List.of(usual, usual, other, usual, usual)));
    }
    assertEquals(List.of(1, 1), sizesOfBatches(List.of(alone, alone)));
  }

  @Test
  void aBatchIsLimitedByTheNumberAndTheBytesOfItsCommands() {
    assertEquals(List.of(CommandBatchRequest.MAX_COMMANDS, 1),
      sizesOfBatches(Collections.nCopies(CommandBatchRequest.MAX_COMMANDS + 1, command("", 1, 0, true))));
    assertEquals(List.of(3, 3, 1), sizesOfBatches(Collections.nCopies(7, command("", 5_000, 0, true))));
  }
}
