package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /**
   * Lets callers commit one command each, and wait until the followers know of all of them.
   *
   * @return the number of rounds in which they had to wait for a pause
   */
  private int lateRounds(int callers, int rounds) {
    int late = 0;
    for (int round = 0; round < rounds; round++) {
      for (int caller = 0; caller < callers; caller++) {
        answerNotices();
        commit();
      }
      if (!answerNotices()) {
        late++;
        leader.pass(RaftOptions.DEFAULT_COMMIT_NOTICE_DELAY);
        assertTrue(answerNotices(), "a notice is at most one pause late");
      }
    }
    return late;
  }

  private boolean answerNotices() {
    List<Ready.SendAppend> notices = leader.taken().stream().map(Ready.SendAppend.class::cast).toList();
    notices.forEach(leader::stored);
    return !notices.isEmpty();
  }

  /** Commits without waiting until a notice is held back, and returns the number of notices before that. */
  private int noticesBeforeAStream() {
    int notices = 0;
    for (commit(); answerNotices(); commit()) {
      notices++;
    }
    return notices;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void callersThatWaitForTheirNoticesRarelyLoseAPause(int callers) {
    assertEquals(2, lateRounds(callers, 1000 / callers), "while the leader finds out that they wait");
    assertEquals(2, lateRounds(callers, 2 * CommitNotice.MAX_THRESHOLD / callers));
  }

  @Test
  void aLastingStreamMakesTheLeaderForgetTheCallersThatWaited() {
    lateRounds(1, 1000);
    noticesBeforeAStream();
    for (int i = 0; i < 2 * CommitNotice.STREAM; i++) {
      commit();
      assertFalse(answerNotices());
    }
    leader.pass(RaftOptions.DEFAULT_COMMIT_NOTICE_DELAY);
    answerNotices();
    assertEquals(CommitNotice.STREAM, noticesBeforeAStream());
  }

  @Test
  void quietPeriodsMakeTheLeaderForgetTheCallersThatWaited() {
    lateRounds(1, 1000);
    for (int i = 0; i < 6; i++) {
      leader.pass(RaftOptions.DEFAULT_COMMIT_NOTICE_DELAY);
      assertEquals(0, lateRounds(1, 1));
    }
    assertEquals(CommitNotice.STREAM - 1, noticesBeforeAStream());
  }

  @Test
  void aShortStreamThatNobodyContinuesChangesNothing() {
    assertEquals(CommitNotice.STREAM, noticesBeforeAStream());
    leader.pass(2 * RaftOptions.DEFAULT_COMMIT_NOTICE_DELAY);
    answerNotices();
    assertEquals(CommitNotice.STREAM, noticesBeforeAStream());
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
