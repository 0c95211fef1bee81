package io.rafty.vertx.testkit;

import static io.vertx.core.buffer.Buffer.buffer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests the scenarios that an application can script with a test cluster, and the errors that it gets for misuse. */
class TestClusterTest {

  private static void says(Class<? extends Throwable> type, Executable call, String... words) {
    String message = assertThrows(type, call).getMessage();
    for (String each : words) {
      assertTrue(message.contains(each), () -> "'" + each + "' is not in:\n" + message);
    }
  }

  @Test
  void theOthersGoOnWithoutACrashedLeaderWhichCatchesUpAfterItsRestart() {
    try (TestCluster cluster = TestCluster.create(3, server -> new Tally())) {
      cluster.request(buffer("a 1"));
      String first = cluster.leader();

      cluster.crash(first);
      assertEquals(buffer("3"), cluster.request(buffer("a 2")));
      assertNotEquals(first, cluster.leader());

      cluster.restart(first);
      cluster.assertSameState();
      assertEquals(buffer("3"), cluster.node(first).readLocal(buffer("a")).await());
    }
  }

  @Test
  void anIsolatedLeaderIsReplacedAndAnswersNoReadUntilTheNetworkHeals() {
    try (TestCluster cluster = TestCluster.create(3, server -> new Tally())) {
      cluster.request(buffer("a 1"));
      String first = cluster.leader();

      cluster.isolate(first);
      cluster.request(buffer("a 2"));
      assertInstanceOf(RejectedException.class, cluster.node(first).read(buffer("a")).cause());
      assertEquals(buffer("1"), cluster.node(first).readLocal(buffer("a")).await());

      cluster.heal();
      assertEquals(buffer("3"), cluster.node(first).read(buffer("a")).await());
    }
  }

  @Test
  void aRefusalReachesTheCaller() {
    try (TestCluster cluster = TestCluster.create(3, server -> new Tally())) {
      says(CommandFailedException.class, () -> cluster.request(buffer("a -1")), "there is no a");
      assertEquals(buffer("0"), cluster.read(buffer("a")));
    }
  }

  record Mails(List<String> sent) {
  }

  record Order(String text) implements io.rafty.vertx.service.Command<Void> {
  }

  record Confirm(String text) implements io.rafty.vertx.service.Command<Void> {
  }

  record Sent() implements Query<List<String>> {
  }

  @Test
  void aConsumerMaySendRequestsToItsService() {
    Service<Mails, String> mails = Service.create("mails", Mails.class, String.class)
      .command(Order.class, (state, order, step) -> {
        step.emit(order.text);
        return null;
      })
      .command(Confirm.class, (state, confirm, step) -> {
        state.sent.add(confirm.text);
        return null;
      })
      .query(Sent.class, (state, query, now) -> state.sent);
    AtomicReference<ServiceNode<String>> node = new AtomicReference<>();
    Service<Mails, String> confirming = mails.consumer("mail", (text, key) -> node.get().read(new Sent())
      .compose(earlier -> node.get().request(new Confirm(earlier.size() + text))));
    try (TestCluster cluster = TestCluster.create(3, server -> confirming.newMachine())) {
      node.set(mails.on(cluster.node(cluster.leader())));
      List.of("a", "b").forEach(text -> node.get().request(new Order(text)).await());
      cluster.advance(Duration.ofSeconds(1));
      assertEquals(List.of("0a", "1b"), node.get().read(new Sent()).await());
    }
  }

  @Test
  void aConsumerGetsRunsOfEventsThatEndWhenItSendsARequest() {
    AtomicReference<ServiceNode<String>> node = new AtomicReference<>();
    AtomicInteger calls = new AtomicInteger();
    Service<Mails, String> mails = Service.create("mails", Mails.class, String.class)
      .command(Order.class, (state, order, step) -> {
        Collections.nCopies(100, order.text).forEach(step::emit);
        return null;
      })
      .query(Sent.class, (state, query, now) -> state.sent)
      .consumer("mail", (text, key) -> {
        if (calls.incrementAndGet() == 40) {
          node.get().read(new Sent());
        }
        return Future.future(done -> Vertx.currentContext().runOnContext(later -> done.complete()));
      });
    try (TestCluster cluster = TestCluster.create(3, server -> mails.newMachine())) {
      node.set(mails.on(cluster.node(cluster.leader())));
      node.get().request(new Order("a")).await();
      Set<Integer> callsBetweenRuns = new HashSet<>();
      for (int millis = 0; millis < 100; millis++) {
        cluster.advance(Duration.ofMillis(1));
        callsBetweenRuns.add(calls.get());
      }
      callsBetweenRuns.remove(0);
      assertEquals(Set.of(40, 100), callsBetweenRuns);
    }
  }

  @Test
  void aRestartUsesTheSnapshotInsteadOfTheCommandsBeforeIt() {
    List<String> applied = new ArrayList<>();
    try (TestCluster cluster = TestCluster.create(1, server -> new Tally() {
      @Override
      long add(Buffer command) {
        applied.add(command.toString());
        return super.add(command);
      }
    })) {
      cluster.request(buffer("a 1"));
      cluster.snapshot("s1");
      cluster.request(buffer("a 2"));

      cluster.restart("s1");

      assertEquals(buffer("3"), cluster.read(buffer("a")));
      assertEquals(List.of("a 1", "a 2", "a 2"), applied);
    }
  }

  @Test
  void aFolderSurvivesACrashAndIsDeletedAtTheEnd() {
    List<Path> folders = new ArrayList<>();
    try (TestCluster cluster = TestCluster.create(3, server -> {
      folders.add(server.folder());
      return new FileTally(server);
    })) {
      cluster.request(buffer("a 1"));
      cluster.assertSameState(buffer("a"));

      cluster.crash("s2");
      assertTrue(Files.exists(folders.get(1).resolve("state.json")));
      cluster.restart("s2");

      assertEquals(folders.get(1), folders.get(3));
      assertEquals(buffer("2"), cluster.request(buffer("a 1")));
      cluster.assertSameState(buffer("a"));
    }
    assertFalse(Files.exists(folders.get(0).getParent()));
  }

  @Test
  void tenMinutesPassForTheStateMachineWhichRunsOnAnEventLoop() {
    try (TestCluster cluster = TestCluster.create(1, server -> new Tally() {
      @Override
      public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
        return answer(Duration.ofMillis(clusterMillis).toMinutes() + " " + Context.isOnEventLoopThread());
      }
    })) {
      assertEquals(buffer("0 true"), cluster.request(buffer("now")));
      cluster.advance(Duration.ofMinutes(10));
      assertEquals(buffer("10 true"), cluster.request(buffer("now")));
    }
  }

  @Test
  void namedStateMachinesTakeTypedRequestsAtAFollower() {
    try (TestCluster cluster = TestCluster.createWithMachines(new TestOptions(),
      server -> StateMachines.of(new Tally()).with("other", new Tally()))) {
      RaftNode follower = cluster.node(cluster.followers().get(0));

      assertEquals("5", follower.machine("other").typed(Codec.text(), Codec.text()).request("a 5").await());

      assertEquals(buffer("0"), cluster.read(buffer("a")));
      cluster.assertSameState("other", buffer("a"));
    }
  }

  @Test
  void statesThatDifferAreShownSideBySide() {
    try (TestCluster cluster = TestCluster.create(3, server -> new Tally() {
      @Override
      long add(Buffer command) {
        return super.add(server.id().equals("s3") ? buffer("b 1") : command);
      }
    })) {
      cluster.request(buffer("a 1"));

      says(StateMachineError.class, () -> cluster.assertSameState(buffer("a")),
        "the replicas differ in the result of the query a\n  s1: 1\n  s3: 0", "depend on the server", "Seed 1.");
    }
  }

  @Test
  void aComparisonThatWouldProveNothingIsRefused() {
    try (TestCluster cluster = TestCluster.create(3, server -> new Tally() {
      @Override
      public Future<Optional<ChunkSource>> snapshot() {
        return Future.succeededFuture(Optional.empty());
      }
    })) {
      says(IllegalStateException.class, cluster::assertSameState, "nothing to compare");
      cluster.isolate("s1");
      says(IllegalStateException.class, () -> cluster.assertSameState(buffer("a")), "call heal() first");
      cluster.heal();
      cluster.crash("s2");
      says(IllegalStateException.class, () -> cluster.assertSameState(buffer("a")), "call restart(\"s2\") first");
    }
  }

  @Test
  void whatCannotWorkSaysWhy() {
    TestCluster cluster = TestCluster.create(3, server -> new Tally());
    RaftNode old = cluster.node("s1");
    cluster.crash("s1");
    cluster.isolate("s2");

    says(IllegalStateException.class, cluster::leader, "needs a quorum", "s1 has crashed; s2 is isolated");
    says(RejectedException.class, () -> old.request(buffer("a 1")).await(), "get the new one with node(\"s1\")");
    says(IllegalArgumentException.class, () -> cluster.crash("s4"), "the cluster has [s1, s2, s3]");
    cluster.close();
    says(IllegalStateException.class, cluster::heal, "is closed");
  }

  @Test
  void aStateMachineCannotCallItsCluster() {
    AtomicReference<TestCluster> own = new AtomicReference<>();
    try (TestCluster cluster = TestCluster.create(1, server -> new Tally() {
      @Override
      public Future<Buffer> query(Buffer key) {
        return own.get().node("s1").request(key);
      }
    })) {
      own.set(cluster);

      says(IllegalStateException.class, () -> cluster.read(buffer("a 1")), "on the thread of the test alone");
    }
  }

  @Test
  void aCrashReleasesWhatAStateMachineHoldsButLosesWhatThatWrites() {
    List<TestServer> closed = new ArrayList<>();
    class Closing extends Tally implements AutoCloseable {

      private final TestServer server;

      Closing(TestServer server) {
        this.server = server;
      }

      @Override
      public void close() throws IOException {
        Files.writeString(server.folder().resolve("closed"), "");
        closed.add(server);
      }
    }

    try (TestCluster cluster = TestCluster.create(3, Closing::new)) {
      cluster.crash("s2");

      assertEquals(List.of("s2"), closed.stream().map(TestServer::id).toList());
      assertFalse(Files.exists(closed.get(0).folder().resolve("closed")));
    }
    assertEquals(3, closed.size());
  }

  @Test
  void aNodeThatIsStoppedClosesItsDatabaseOnceAndCanBeRestarted() {
    try (TestCluster cluster = TestCluster.create(3, DiskTally::new)) {
      cluster.request(buffer("a 1"));
      String leader = cluster.leader();

      cluster.node(leader).stop().await();
      cluster.request(buffer("a 2"));
      cluster.restart(leader);

      cluster.assertSameState(buffer("a"));
    }
  }

  @Test
  void theNodeLearnsTheVersionAndTheCodecOfAStateMachine() {
    try (TestCluster cluster = TestCluster.create(3, server -> new Tally() {
      @Override
      public int machineVersion() {
        return server.id().equals("s2") ? 4 : 5;
      }

      @Override
      public Optional<Codec<?>> commandCodec() {
        return Optional.of(Codec.json());
      }
    })) {
      says(CommandFailedException.class, () -> cluster.request(buffer("a 1")), "cannot be read");
      assertEquals(4, cluster.node("s1").lowestVersion().await());
    }
  }

  @Test
  void aYearPassesAndEachAlarmComesAtItsTime() {
    long month = Duration.ofDays(30).toMillis();
    try (TestCluster cluster = TestCluster.create(3, server -> new StateMachine() {
      private final List<Long> delays = new ArrayList<>();

      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        throw new UnsupportedOperationException();
      }

      @Override
      public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
        delays.add(clusterMillis - nextAlarm().orElseThrow().clusterMillis());
        return Future.succeededFuture();
      }

      @Override
      public Optional<Alarm> nextAlarm() {
        return Optional.of(new Alarm(month * (delays.size() + 1), buffer("bill")));
      }

      @Override
      public Future<Buffer> query(Buffer query) {
        return Future.succeededFuture(buffer(delays.size() + " bills, "
          + delays.stream().filter(delay -> delay >= 0 && delay < 1000).count() + " on time"));
      }
    })) {
      cluster.advance(Duration.ofDays(365));
      assertEquals("12 bills, 12 on time", cluster.read(buffer("")).toString());
    }
  }

  @Test
  void everyMethodOfAStateMachineIsPassedOn() throws NoSuchMethodException {
    for (Method method : DiskStateMachine.class.getMethods()) {
      Method own = SimulatedDiskStateMachine.class.getMethod(method.getName(), method.getParameterTypes());
      assertFalse(own.getDeclaringClass().isInterface(), own::toString);
    }
  }
}
