package io.rafty.vertx.shared;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Undeploying a verticle cancels its timers, but callers that wait for something there must be notified. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
class UndeployedTest {

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** A cluster of one server. */
  private static RaftNode node(Vertx vertx, StateMachine machine) {
    RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId("a").setAddress("a")
      .setRequestTimeout(Waiting.HANGS), InMemoryLog.create(), SnapshotStore.none(), machine, InProcessPeers.create());
    Postmortem.of("a", node::state);
    return node;
  }

  private <T> T made(String[] deployment, Function<Vertx, T> maker) {
    return made(deployment, new DeploymentOptions(), maker);
  }

  private <T> T made(String[] deployment, DeploymentOptions options, Function<Vertx, T> maker) {
    Promise<T> made = Promise.promise();
    deployment[0] = await(vertx.deployVerticle(new VerticleBase() {
      @Override
      public Future<?> start() {
        made.complete(maker.apply(vertx));
        return Future.succeededFuture();
      }
    }, options));
    return await(made.future());
  }

  private static void endsAs(Reason reason, Future<?> future) {
    assertEquals(reason, assertThrows(SharedDataException.class, () -> await(future)).reason());
  }

  @Test
  void holdersAndWaitersAreNotified() {
    RaftNode node = node(vertx, SharedStateMachine.create());
    await(node.start());
    RaftSharedData other = RaftSharedData.create(vertx, node);
    FencedLock taken = await(other.getLock("taken"));
    String[] deployment = {""};
    RaftSharedData shared = made(deployment, home -> RaftSharedData.create(home, node));
    FencedLock lock = await(shared.getLock("lock"));
    FencedLock leadership = await(shared.election("job").campaign("one").leadership());
    Future<FencedLock> waiting = shared.getLockWithTimeout("taken", Waiting.HANGS);
    Watch watch = await(shared.getAsyncMap("map")).watch("", 0, change -> { });
    Watch services = shared.services().watch("web", all -> { });
    Registration registration = await(shared.services().register("web", "1", new JsonObject()));
    await(vertx.undeploy(deployment[0]));
    await(lock.lost());
    await(leadership.lost());
    List.of(waiting, watch.ended(), services.ended(), registration.close(), shared.getLock("lock"))
      .forEach(each -> endsAs(Reason.CLOSED, each));
    await(await(other.getLockWithTimeout("lock", Waiting.HANGS)).unlock());
    await(taken.unlock());
  }

  @Test
  void holdersAndWaitersAreNotifiedWhenTheirServerIsUndeployed() {
    Promise<RaftSharedData> made = Promise.promise();
    String deployment = await(vertx.deployVerticle(RaftVerticle.create(new RaftOptions().setNodeId("a")
      .setHost("127.0.0.1").setPort(0), SharedStateMachine.create()).log(InMemoryLog.create())
      .routes((router, node) -> made.complete(RaftSharedData.create(vertx, node)))));
    RaftSharedData shared = await(made.future());
    FencedLock lock = await(shared.getLock("lock"));
    Future<FencedLock> waiting = await(shared.election("job").campaign("one").leadership().map(first ->
      shared.election("job").campaign("two").leadership()));
    await(vertx.undeploy(deployment));
    await(lock.lost());
    endsAs(Reason.CLOSED, waiting);
  }

  /** The shared data belongs to the node, and is used by a verticle that is redeployed. */
  @Test
  void aVerticleDoesNotLeadAfterItIsUndeployed() {
    RaftNode node = node(vertx, SharedStateMachine.create());
    await(node.start());
    Election election = RaftSharedData.create(vertx, node).election("job");
    String[] leading = {""};
    String[] waiting = {""};
    await(made(leading, home -> election.campaign("leading").leadership()));
    Future<FencedLock> early = made(waiting, home -> election.campaign("waiting").leadership());
    await(vertx.undeploy(waiting[0]));
    await(vertx.undeploy(leading[0]));
    assertTrue(await(election.campaign("next").leadership()).isHeld());
    endsAs(Reason.CLOSED, early);
  }

  private RaftSharedData ofNode() {
    RaftNode node = node(vertx, SharedStateMachine.create());
    await(node.start());
    return RaftSharedData.create(vertx, node);
  }

  /** No handler of the verticle runs any more, so it could neither use a lock nor release it. */
  @Test
  void aVerticleNeitherKeepsNorGetsALockAfterItIsUndeployed() {
    RaftSharedData shared = ofNode();
    FencedLock first = await(shared.getLock("wanted"));
    String[] holder = {""};
    String[] waiter = {""};
    await(made(holder, home -> shared.getLock("held")));
    made(waiter, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER).setWorkerPoolName("closed with it"),
      home -> shared.withLock("wanted", Waiting.HANGS, () -> Future.succeededFuture()));
    await(vertx.undeploy(holder[0]));
    await(vertx.undeploy(waiter[0]));
    await(first.unlock());
    assertTrue(await(shared.getLockWithTimeout("held", Waiting.HANGS)).isHeld());
    assertTrue(await(shared.getLockWithTimeout("wanted", Waiting.HANGS)).isHeld());
  }

  private static void isForgotten(String what, WeakReference<?> reference) {
    Waiting.until(what + " is garbage", () -> {
      System.gc();
      return reference.get() == null;
    });
  }

  @Test
  void aVerticleDoesNotRememberTheLocksThatItHasReleased() {
    RaftSharedData shared = ofNode();
    isForgotten("the lock", await(made(new String[1], home -> shared.getLock("l")
      .compose(lock -> lock.unlock().map(released -> new WeakReference<>(lock))))));
  }

  @Test
  void aServiceIsNoLongerListedAfterItsVerticleIsUndeployed() {
    ServiceRegistry services = ofNode().services();
    String[] deployment = {""};
    await(made(deployment, home -> services.register("web", "1", new JsonObject())));
    assertEquals(1, await(services.lookup("web")).size());
    await(vertx.undeploy(deployment[0]));
    Waiting.until("the service is not listed", () -> await(services.lookup("web")).isEmpty());
  }

  private WeakReference<RaftSharedData> closed(RaftNode node) {
    RaftSharedData shared = RaftSharedData.create(vertx, node);
    await(shared.withLock("l", () -> Future.succeededFuture()));
    await(shared.close());
    return new WeakReference<>(shared);
  }

  /** Otherwise each verticle that is redeployed would leave its shared data in memory. */
  @Test
  void aNodeDoesNotRememberSharedDataThatIsClosed() {
    RaftNode node = node(vertx, SharedStateMachine.create());
    await(node.start());
    isForgotten("the shared data", closed(node));
  }

  @Test
  void requestsToANodeEndWhenItsVerticleIsUndeployed() {
    String[] deployment = {""};
    Promise<Void> asked = Promise.promise();
    RaftNode node = made(deployment, home -> node(home, (index, command) -> {
      asked.complete();
      return Promise.<Buffer>promise().future();
    }));
    await(node.start());
    Waiting.until("it leads", () -> node.state().isLeader());
    Future<Buffer> request = node.request(Buffer.buffer("x"));
    await(asked.future());
    await(vertx.undeploy(deployment[0]));
    assertInstanceOf(UnknownOutcomeException.class, assertThrows(Exception.class, () -> await(request)));
    assertEquals(RejectedException.Reason.STOPPED,
      assertThrows(RejectedException.class, () -> await(node.request(Buffer.buffer("y")))).reason());
  }

  /** The verticle has passed the lock on, for example to a thread or another verticle that works under it. */
  @Test
  void aLockThatEndsWithItsVerticleIsLostForThoseWhoUseItElsewhere() {
    RaftSharedData shared = ofNode();
    String[] holder = {""};
    FencedLock used = await(made(holder, home -> shared.getLock("l")));
    Future<Void> lost = used.lost();
    await(vertx.undeploy(holder[0]));
    await(shared.getLockWithTimeout("l", Waiting.HANGS));
    assertTrue(lost.isComplete(), "another one has the lock, and its user was not notified");
  }

  /** Vert.x lets the verticle's blocking code end before the verticle is undeployed. */
  @Test
  void aBlockThatRunsWhileItsVerticleIsUndeployedKeepsItsLock() throws InterruptedException {
    RaftSharedData shared = ofNode();
    Promise<Void> inside = Promise.promise();
    CountDownLatch work = new CountDownLatch(1);
    AtomicBoolean runs = new AtomicBoolean();
    String[] holder = {""};
    made(holder, home -> {
      shared.withLock("l", () -> home.executeBlocking(() -> {
        runs.set(true);
        inside.complete();
        while (work.getCount() > 0) {
          try {
            work.await();
          } catch (InterruptedException e) {
            // a write to a disk or database goes on, too
          }
        }
        runs.set(false);
        return null;
      }));
      return Future.succeededFuture();
    });
    await(inside.future());
    Future<Void> undeployed = vertx.undeploy(holder[0]);
    try {
      boolean[] both = {false};
      await(shared.getLockWithTimeout("l", 1_000).onSuccess(next -> both[0] = runs.get()).otherwiseEmpty());
      assertTrue(!both[0], "two blocks run under the same lock");
    } finally {
      work.countDown();
      await(undeployed);
    }
  }

  /** The verticle may be in the middle of its work, as any other that uses the shared data. */
  @Test
  void theVerticleOfTheSharedDataKeepsItsLocksForALease() {
    RaftNode node = node(vertx, SharedStateMachine.create());
    await(node.start());
    String[] deployment = {""};
    FencedLock lock = await(made(deployment, home -> RaftSharedData.create(home, node,
      new SharedDataOptions().setLeaseMillis(Waiting.HANGS)).getLockWithTimeout("l", Waiting.HANGS)));
    await(vertx.undeploy(deployment[0]));
    assertTrue(lock.lost().isComplete() && !lock.isHeld(), "its holder was not notified");
    endsAs(Reason.TIMEOUT, RaftSharedData.create(vertx, node).getLockWithTimeout("l", 1_000));
  }

  @Test
  void aWatchEndsWithItsVerticle() {
    RaftSharedData shared = ofNode();
    RaftMap<String, Buffer> map = await(shared.getAsyncMap("map"));
    AtomicInteger calls = new AtomicInteger();
    String[] watcher = {""};
    made(watcher, home -> map.watch("", 0, change -> calls.incrementAndGet()));
    await(vertx.undeploy(watcher[0]));
    AtomicInteger others = new AtomicInteger();
    map.watch("", 0, change -> others.incrementAndGet());
    await(map.put("a", Buffer.buffer("1")));
    await(map.put("b", Buffer.buffer("2")));
    Waiting.until("both changes are reported", () -> others.get() == 2);
    assertEquals(0, calls.get(), "changes that were reported to an undeployed verticle");
  }

  /** The order in which Vert.x closes the verticle's resources is arbitrary. */
  @Test
  void locksOfBlockingCodeAreLostWithTheVerticleOfTheSharedData() {
    RaftNode node = node(vertx, SharedStateMachine.create());
    await(node.start());
    String[] deployment = {""};
    List<FencedLock> locks = await(made(deployment, home -> {
      RaftSharedData shared = RaftSharedData.create(home, node);
      return home.executeBlocking(() -> IntStream.range(0, 30).mapToObj(i -> shared.getLock("l" + i)).toList())
        .compose(all -> Future.all(all).map(done -> done.<FencedLock>list()));
    }));
    await(vertx.undeploy(deployment[0]));
    assertEquals(30, locks.stream().filter(lock -> lock.lost().isComplete()).count());
  }
}
