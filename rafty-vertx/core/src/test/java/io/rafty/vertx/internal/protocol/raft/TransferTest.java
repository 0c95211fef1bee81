package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.CommandRequest;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader 'a' hands over to 'b' (dissertation, section 3.10). */
class TransferTest {

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");

  /** The servers that were told to take over since the last call. */
  private List<String> told() {
    return leader.taken().stream().map(Ready.SendAppend.class::cast).filter(send -> send.message().timeoutNow())
      .map(Ready.SendAppend::to).toList();
  }

  private void handOverToB() {
    leader.request(CommandRequest.Kind.TRANSFER, Buffer.buffer("b"));
  }

  @Test
  void onlyTheTargetIsToldAndAtOnceIfItIsUpToDate() {
    handOverToB();
    assertEquals(List.of("b"), told());
  }

  /** Otherwise it would lose the election, and the cluster would wait for another one. */
  @Test
  void theTargetIsToldOnlyOnceItIsUpToDate() {
    leader.propose(Buffer.buffer("x"));
    leader.sync();
    List<Ready.SendAppend> command = leader.appendsTo("b");
    handOverToB();
    leader.passToDeadline();
    assertEquals(List.of(), told());
    command.forEach(leader::stored);
    assertEquals(List.of("b"), told(), "it has everything now, and need not wait for the heartbeat");
  }

  @Test
  void theMessageIsRepeatedWithEveryHeartbeatSinceItMayBeLost() {
    handOverToB();
    assertEquals(List.of("b"), told());
    leader.turn();
    assertEquals(List.of(), told(), "once is enough until then");
    leader.passToDeadline();
    assertEquals(List.of("b"), told());
  }

  @Test
  void aTransferIsGivenUpAfterTheMaximumElectionTimeout() {
    handOverToB();
    leader.leads(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT - 1, "b", "c");
    assertTrue(leader.leadership().transferring());
    leader.pass(1);
    assertFalse(leader.leadership().transferring());
    leader.taken();
    leader.passToDeadline();
    assertEquals(List.of(), told());
  }
}
