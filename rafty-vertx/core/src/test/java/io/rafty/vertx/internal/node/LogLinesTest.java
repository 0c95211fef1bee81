package io.rafty.vertx.internal.node;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Role;
import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.events.Announcer;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** What a node writes into the log of its application. */
class LogLinesTest {

  private final List<String> written = new ArrayList<>();
  private final LogLines lines = new LogLines(new Surroundings(), "a", "orders", false);

  private static NodeState state(long term, boolean running, String note) {
    return new NodeState("a", Role.FOLLOWER, term, Optional.empty(), Optional.empty(), 0, 0, 0, 0, Configuration.NONE,
      running, note);
  }

  @Test
  void allLinesHaveTheSameFormWithNodeGroupAndTerm() {
    lines.changed(state(7, true, ""));
    lines.happened(new RaftEvent.RoleChanged("a", 7, Role.LEADER));
    lines.happened(new RaftEvent.LeaderChanged("a", 7, Optional.of("a")));
    lines.happened(new RaftEvent.ConfigurationChanged("a", new Configuration("c", List.of(
      new Member("a", "one:1", MemberRole.VOTER), new Member("b", "two:2", MemberRole.LEARNER)))));
    lines.happened(new RaftEvent.SnapshotStored("a", 40, false));
    HealthConditions conditions = new Announcer("a", lines).conditions();
    conditions.set(HealthConditionKind.FOLLOWER_LOST, "b", "silent");
    conditions.set(HealthConditionKind.DISK_STALLED, "stalled");
    conditions.set(HealthConditionKind.SNAPSHOTS_FAILING, "no space left");
    conditions.set(HealthConditionKind.CONNECTION_FAILING, "two:2", "status 401");
    conditions.clear(HealthConditionKind.CONNECTION_FAILING, "two:2");
    conditions.set(HealthConditionKind.KEYS_FAILING, "key.pem is missing");
    conditions.clear(HealthConditionKind.KEYS_FAILING, "");
    lines.happened(new RaftEvent.StateMachineFailed("a", 17, new ArithmeticException("/ by zero")));
    lines.failed(new IllegalStateException("the log failed"));
    assertEquals(List.of(
      "INFO node=a group=orders term=7 event=RoleChanged role=LEADER",
      "INFO node=a group=orders term=7 event=LeaderChanged leader=a",
      "INFO node=a group=orders term=7 event=ConfigurationChanged members=\"a@one:1:voter b@two:2:learner\"",
      "INFO node=a group=orders term=7 event=SnapshotStored lastIncludedIndex=40 fromLeader=false",
      "WARNING node=a group=orders term=7 event=FollowerLost member=b",
      "WARNING node=a group=orders term=7 event=DiskStalled stalled=true",
      "WARNING node=a group=orders term=7 event=SnapshotsFailing why=\"no space left\"",
      "WARNING node=a group=orders term=7 event=ConnectionFailing address=two:2 why=\"status 401\"",
      "INFO node=a group=orders term=7 event=ConnectionFailing address=two:2 why=\"\"",
      "WARNING node=a group=orders term=7 event=KeysFailing why=\"key.pem is missing\"",
      "INFO node=a group=orders term=7 event=KeysFailing why=\"\"",
      "ERROR node=a group=orders term=7 event=StateMachineFailed index=17"
        + " why=\"java.lang.ArithmeticException: / by zero\"",
      "ERROR node=a group=orders term=7 event=Failed why=\"the log failed\""), written);
  }

  @Test
  void eventsOfANewTermThatChangeNothingAreLoggedAtDebugLevel() {
    lines.happened(new RaftEvent.RoleChanged("a", 1, Role.FOLLOWER));
    lines.happened(new RaftEvent.RoleChanged("a", 2, Role.FOLLOWER));
    lines.happened(new RaftEvent.LeaderChanged("a", 2, Optional.empty()));
    assertEquals(List.of("INFO", "DEBUG", "DEBUG"), written.stream().map(line -> line.split(" ")[0]).toList());
  }

  @Test
  void theReasonWhyAServerCannotJoinIsLoggedOnce() {
    lines.changed(state(0, true, "b:1 belongs to another cluster"));
    lines.changed(state(0, true, "b:1 belongs to another cluster"));
    lines.changed(state(1, true, ""));
    assertEquals(List.of("INFO node=a group=orders term=0 event=Note note=\"b:1 belongs to another cluster\""),
      written);
  }

  @Test
  void quotesAndLineBreaksInTextsAreEscaped() {
    lines.changed(state(0, true, "x\" term=9\nnode=b \\"));
    assertEquals(List.of("INFO node=a group=orders term=0 event=Note"
      + " note=\"x\\\" term=9\\u000anode=b \\\\\""), written);
  }

  @Test
  void linesGoToTheLoggerOfVertxWithoutTheContentOfCommands() throws Exception {
    Vertx vertx = Vertx.vertx();
    List<String> own;
    try (WrittenLog log = WrittenLog.open()) {
      RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId("logged"), InMemoryLog.create(),
        SnapshotStore.none(), KeyValueStateMachine.create(), InProcessPeers.create());
      Promise<Void> leads = Promise.promise();
      node.onChange(state -> {
        if (state.isLeader()) {
          leads.tryComplete();
        }
      });
      Buffer secret = KvCommand.CODEC.encode(KvCommand.put("secret", Buffer.buffer("secret"), KvCommand.ANY));
      await(node.start().compose(started -> leads.future()).compose(led -> node.request(secret))
        .compose(done -> node.stop()));
      own = log.of("logged");
    } finally {
      await(vertx.close());
    }
    assertTrue(own.contains("INFO node=logged group=default term=1 event=RoleChanged role=LEADER")
      || own.contains("INFO node=logged group=default term=2 event=RoleChanged role=LEADER"), own::toString);
    assertTrue(own.get(own.size() - 1).endsWith(" event=Stopped why=\"the node was stopped\""), own::toString);
    assertFalse(own.toString().contains("secret"), own::toString);
  }

  /** Records the log lines. */
  private final class Surroundings implements Env {

    @Override
    public void log(Level level, String line, Optional<Throwable> cause) {
      written.add(level + " " + line);
    }

    @Override
    public long now() {
      return 0;
    }

    @Override
    public boolean inContext() {
      return true;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
      return () -> { };
    }

    @Override
    public RandomGenerator random() {
      throw new UnsupportedOperationException();
    }
  }
}
