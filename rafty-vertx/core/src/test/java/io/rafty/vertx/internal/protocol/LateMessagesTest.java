package io.rafty.vertx.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntriesResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class LateMessagesTest {

  private final CoreBench bench = CoreBench.of(List.of("a", "b", "c"), 1, 1);

  @Test
  void aRequestOfAnEarlierTermConfirmsNoRead() {
    bench.elected().followedBy("b", "c").core().readIndex(bench.now(), 1001);
    Ready.SendAppend delayed = bench.turn().appendsTo("b").get(0);
    bench.append(bench.core().term() + 1, "c", bench.core().lastIndex(), bench.core().term(), 0);
    bench.sync().elected().followedBy("b", "c");
    bench.answer(delayed, new AppendEntriesResponse(bench.core().term(), false, 0, 0, 0));

    bench.core().readIndex(bench.now(), 1002);

    assertFalse(bench.turn().isAnswered(1002));
    assertTrue(bench.followedBy("b").isAnswered(1002));
  }

  @Test
  void aRepeatedVoteWaitsForTheDiskToo() {
    bench.vote(2, "b", 1, 1);
    long repeated = bench.vote(2, "b", 1, 1);

    assertFalse(bench.isAnswered(repeated));
    assertTrue(bench.sync().voteAnswer(repeated).voteGranted());
  }
}
