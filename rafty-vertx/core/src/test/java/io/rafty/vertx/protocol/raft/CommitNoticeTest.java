package io.rafty.vertx.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.protocol.CoreBench;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the leader 'a' tells 'b' and 'c' of a commit. The clock moves only where a test says so. */
class CommitNoticeTest {

  private CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c")
    .pass(RaftOptions.DEFAULT_COMMIT_NOTICE_DELAY);

  /** The messages with a new command, to 'b' and to 'c'. */
  private List<Ready.SendAppend> propose() {
    leader.propose(Buffer.buffer("command"));
    return leader.sync().taken().stream().map(Ready.SendAppend.class::cast).toList();
  }

  private void commit() {
    propose().forEach(leader::stored);
  }

  /** The followers that were told the current commit index since the last call. */
  private List<String> told() {
    return leader.taken().stream().map(Ready.SendAppend.class::cast)
      .filter(sent -> sent.message().leaderCommit() == leader.core().state().commitIndex())
      .map(Ready.SendAppend::to).toList();
  }

  @Test
  void eachFollowerIsToldOnceAsSoonAsItHasTheEntry() {
    List<Ready.SendAppend> sent = propose();
    leader.stored(sent.get(0));
    assertEquals(List.of("b"), told());
    leader.stored(sent.get(1));
    assertEquals(List.of("c"), told());
    leader.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL - 1);
    assertEquals(List.of(), told());
  }

  @Test
  void aFollowerThatAwaitsMoreEntriesIsToldWhenItHasThem() {
    Ready.SendAppend first = propose().get(0);
    Ready.SendAppend second = propose().get(0);
    leader.stored(first);
    assertEquals(List.of(), told());
    leader.stored(second);
    assertEquals(List.of("b"), told());
  }

  @Test
  void aStreamOfCommandsCostsNoNoticesUntilItPauses() {
    for (int i = 0; i < CommitNotice.STREAM; i++) {
      commit();
      assertEquals(List.of("b", "c"), told(), "commit " + i + " makes no stream yet");
    }
    for (int i = 0; i < 100; i++) {
      commit();
      leader.pass(RaftOptions.DEFAULT_COMMIT_NOTICE_DELAY - 1);
      assertEquals(List.of(), told());
    }
    assertEquals(leader.now() + 1, leader.core().deadline());
    leader.pass(1);
    assertEquals(List.of("b", "c"), told(), "the last commit of the stream");
    commit();
    assertEquals(List.of("b", "c"), told(), "the stream is over");
  }

  @Test
  void withoutADelayEachCommitOfAStreamIsToldAtOnce() {
    leader = CoreBench.of(options -> options.setCommitNoticeDelay(0), List.of("a", "b", "c"), 1, 1).elected()
      .followedBy("b", "c");
    for (int i = 0; i < 2 * CommitNotice.STREAM; i++) {
      commit();
      assertEquals(List.of("b", "c"), told(), "commit " + i);
    }
  }

  /** A lost notice must not become a flood of messages to a server that is down. */
  @Test
  void aLostNoticeIsRepeatedByTheNextHeartbeat() {
    commit();
    leader.taken().forEach(notice -> leader.core().lost(leader.now(), notice));
    leader.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL - 1);
    assertEquals(List.of(), told());
    leader.pass(1);
    assertEquals(List.of("b", "c"), told());
  }
}
