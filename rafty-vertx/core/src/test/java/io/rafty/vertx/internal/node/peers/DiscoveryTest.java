package io.rafty.vertx.internal.node.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.NodeBench;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A name server that may take its time, or never answer. */
class DiscoveryTest implements PeersProvider {

  private final PassingTime time = new PassingTime();
  private final List<Promise<List<String>>> questions = new ArrayList<>();
  private final List<String> found = new ArrayList<>();
  private final HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) -> { });
  private final Discovery discovery =
    new Discovery(NodeBench.context(time, new RaftOptions()), this, conditions, found::addAll);

  @Override
  public Future<List<String>> addresses() {
    questions.add(Promise.promise());
    return questions.get(questions.size() - 1).future();
  }

  @Override
  public Peer connect(String address) {
    throw new UnsupportedOperationException();
  }

  private void untilAskedAgain() {
    int asked = questions.size();
    for (int tick = 0; tick < 100 && questions.size() == asked; tick++) {
      time.pass(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT);
      discovery.tick(time.now(), () -> true);
    }
    assertEquals(asked + 1, questions.size());
  }

  /** If the first name server is dead, each answer may take that long. Once, a new server ignored them all. */
  @Test
  void aLateAnswerCountsAlthoughTheQuestionWasAskedAgain() {
    untilAskedAgain();
    untilAskedAgain();
    questions.get(0).complete(List.of("a"));
    assertEquals(List.of("a"), found);
  }

  @Test
  void anOldAnswerDoesNotReplaceANewerOne() {
    untilAskedAgain();
    untilAskedAgain();
    questions.get(1).complete(List.of("new"));
    questions.get(0).complete(List.of("old"));
    assertEquals(List.of("new"), found);
  }

  @Test
  void aFailureIsNoAnswer() {
    untilAskedAgain();
    questions.get(0).fail("no name server");
    assertTrue(found.isEmpty());
    untilAskedAgain();
  }
}
