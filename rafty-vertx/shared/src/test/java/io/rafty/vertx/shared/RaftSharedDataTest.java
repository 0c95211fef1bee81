package io.rafty.vertx.shared;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.shared.SharedDataException.Reason;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Shared data of three real nodes in one process, each on its own event loop. */
@Execution(ExecutionMode.CONCURRENT)
class RaftSharedDataTest {

  private static final List<String> IDS = List.of("a", "b", "c");

  /** For tests in which a lease expires. All other leases are long enough to survive a stalled machine. */
  private static final long LEASE = 1_500;

  private final Vertx vertx = Vertx.vertx();
  private final List<RaftNode> nodes = new ArrayList<>();
  private final List<RaftSharedData> shared = new ArrayList<>();

  @BeforeEach
  void start() {
    InProcessPeers peers = InProcessPeers.create();
    for (String id : IDS) {
      Promise<Void> made = Promise.promise();
      vertx.getOrCreateContext().runOnContext(hop -> {
        RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId(id).setAddress(id)
          .setRequestTimeout(Waiting.HANGS), InMemoryLog.create(),
          SnapshotStore.none(), SharedStateMachine.create(), peers);
        peers.register(id, node);
        nodes.add(node);
        Postmortem.of(id, node::state);
        shared.add(RaftSharedData.create(vertx, node, new SharedDataOptions().setLeaseMillis(60_000)));
        made.complete();
      });
      await(made.future());
    }
    await(Future.all(nodes.stream().map(RaftNode::start).toList()));
    await(Future.all(shared.stream().map(each -> each.withLock("ready", lock -> Future.succeededFuture())).toList()));
  }

  @AfterEach
  void stop() {
    await(Future.join(nodes.stream().map(RaftNode::stop).toList()));
    await(vertx.close());
  }

  /** Shared data at a server, with a lease that soon expires. */
  private RaftSharedData withShortLease(int server) {
    return RaftSharedData.create(vertx, nodes.get(server), new SharedDataOptions().setLeaseMillis(LEASE));
  }

  private static Reason reason(Future<?> future) {
    return assertThrows(SharedDataException.class, () -> await(future)).reason();
  }

  @Test
  void aLockGoesFromServerToServerWithALargerTokenEachTime() {
    FencedLock first = await(shared.get(0).getLock("l"));
    assertTrue(first.isHeld());
    Future<FencedLock> waiting = shared.get(1).getLock("l");
    assertEquals(Reason.TIMEOUT, reason(shared.get(2).getLockWithTimeout("l", 50)));
    assertFalse(waiting.isComplete());
    await(first.unlock());
    assertFalse(first.isHeld());
    FencedLock second = await(waiting);
    assertTrue(second.token() > first.token());
    second.release();
    assertEquals("done", await(shared.get(2).withLock("l", lock -> Future.succeededFuture(
      lock.token() > second.token() ? "done" : "again"))));
    assertEquals("broken", assertThrows(IllegalStateException.class, () -> await(shared.get(2).withLock("l", lock -> {
      throw new IllegalStateException("broken");
    }))).getMessage());
    await(await(shared.get(0).getLock("l")).unlock());
  }

  /** An HTTP handler runs on the same thread, but on a duplicate of the context. */
  @Test
  void aWriteOnTheOwnContextDoesNotOvertakeAWriteOfAnHttpHandler() {
    ContextInternal own = (ContextInternal) vertx.getOrCreateContext();
    RaftMap<String, String> map = await(Future.future(created -> own.runOnContext(start ->
      RaftSharedData.create(vertx, nodes.get(0), new SharedDataOptions())
        .getAsyncMap("m", Codec.text(), Codec.text()).onComplete(created))));
    await(Future.<Void>future(done -> own.runOnContext(start -> {
      List<Future<Void>> writes = new ArrayList<>();
      own.duplicate().dispatch(() -> writes.add(map.put("k", "started")));
      writes.add(map.put("k", "done"));
      Future.all(writes).<Void>mapEmpty().onComplete(done);
    })));
    assertEquals("done", await(map.get("k")));
  }

  @Test
  void withoutAMajorityTheErrorDoesNotBlameAnotherHolder() {
    await(Future.all(nodes.get(1).stop(), nodes.get(2).stop()));
    String why = assertThrows(SharedDataException.class, () -> await(shared.get(0).getLockWithTimeout("l", 50)))
      .getMessage();
    assertTrue(why.contains("no quorum") && !why.contains("held"), why);
  }

  @Test
  void anyKeyIsListedAndWatched() throws InterruptedException {
    Codec<Integer> numbers = Codec.of(number -> Buffer.buffer().appendInt(number), bytes -> bytes.getInt(0));
    RaftMap<Integer, String> map = await(shared.get(0).getAsyncMap("m", numbers, Codec.text()));
    BlockingQueue<Integer> told = new LinkedBlockingQueue<>();
    map.watchAll(await(map.state()).revision(), change -> told.add(change.key()));
    List.of(255, 1, 254).forEach(key -> await(map.put(key, "v")));
    assertEquals(List.of(1, 254, 255), List.copyOf(await(map.keys())));
    assertEquals(List.of(255, 1, 254), List.of(told.take(), told.take(), told.take()));
  }

  @Test
  void aBlockWaitsForItsLockUntilItsTimeout() {
    RaftSharedData here = shared.get(0);
    FencedLock other = await(shared.get(1).getLock("l"));
    assertEquals(Reason.TIMEOUT, reason(here.withLock("l", 50, () -> Future.succeededFuture("done"))));
    assertEquals(Reason.TIMEOUT, reason(here.withLock("l", 50, lock -> Future.succeededFuture("done"))));
    Future<String> waiting = here.withLock("l", () -> Future.succeededFuture("done"));
    await(other.unlock());
    assertEquals("done", await(waiting));
    assertTrue(await(here.withLock("l", Waiting.HANGS, lock -> Future.succeededFuture(lock.token()))) > other.token());
    assertEquals("broken", assertThrows(IllegalStateException.class, () -> await(here.withLock("l", () -> {
      throw new IllegalStateException("broken");
    }))).getMessage());
    await(await(shared.get(2).getLock("l")).unlock());
  }

  @Test
  void aBlockWithoutAFutureFailsAndReleasesItsLock() {
    Future<String> nothing = shared.get(0).withLock("l", lock -> null);
    await(await(shared.get(1).getLock("l")).unlock());
    assertTrue(assertThrows(NullPointerException.class, () -> await(nothing)).getMessage().contains("'l'"));
  }

  /** Vert.x catches the exceptions of handlers. */
  @Test
  @ExpectSevere("IllegalStateException: broken")
  void aHandlerThatThrowsDoesNotHideTheLossOfOtherLocks() {
    List<FencedLock> held = List.of("a", "b", "c").stream().map(name -> await(shared.get(0).getLock(name))).toList();
    Future<FencedLock> next = shared.get(1).getLock("a");
    held.forEach(lock -> lock.lost().onSuccess(lost -> {
      throw new IllegalStateException("broken");
    }));
    await(shared.get(0).close());
    held.forEach(lock -> await(lock.lost()));
    await(await(next).unlock());
  }

  /** On another thread, the new object may be closed before its constructor has ended. */
  @Test
  void sharedDataOfAStoppedNodeIsClosedFromTheBeginning() {
    await(nodes.get(0).stop());
    RaftSharedData late = RaftSharedData.create(new PassingTime() {
      @Override
      public void execute(Runnable task) {
        task.run();
      }
    }, nodes.get(0), new SharedDataOptions());
    assertTrue(late.getLock("l").failed());
    assertEquals(Reason.CLOSED, reason(late.getLock("l")));
  }

  @Test
  @Tag("full")
  void aLockIsKeptForLongerThanItsLeaseAndLostWithItsServer() {
    RaftSharedData here = withShortLease(0);
    AtomicReference<FencedLock> held = new AtomicReference<>();
    until("it is renewed, unless the machine stalls", () -> {
      held.set(await(here.getLock("l")));
      Future<FencedLock> other = shared.get(1).getLockWithTimeout("l", LEASE + 100);
      if (await(other.transform(end -> Future.succeededFuture(end.succeeded())))) {
        assertFalse(held.get().isHeld(), "two servers hold the lock");
        await(other.result().unlock());
        return false;
      }
      assertEquals(Reason.TIMEOUT, reason(other));
      return held.get().isHeld();
    });
    FencedLock lock = held.get();
    Future<FencedLock> waiting = shared.get(1).getLockWithTimeout("l", Waiting.HANGS);
    await(nodes.get(0).stop());
    await(lock.lost());
    FencedLock next = await(waiting);
    assertTrue(next.token() > lock.token());
    assertEquals(Reason.CLOSED, reason(lock.unlock()));
  }

  @Test
  void aSemaphoreBoundsItsHoldersAndAllMustNameTheSameBound() {
    List<FencedLock> held = new ArrayList<>();
    for (RaftSharedData each : shared.subList(0, 2)) {
      held.add(await(each.semaphore("s", 2).acquire()));
    }
    assertEquals(Reason.TIMEOUT, reason(shared.get(2).semaphore("s", 2).acquire(50)));
    Future<FencedLock> other = shared.get(2).semaphore("s", 3).acquire();
    assertEquals(Reason.PERMITS_DIFFER, reason(other));
    assertEquals(409, Statuses.of(other.cause()));
    await(held.get(0).unlock());
    await(shared.get(2).semaphore("s", 2).acquire());
    assertThrows(IllegalArgumentException.class, () -> shared.get(0).semaphore("s", 0));
  }

  @Test
  void leadersFollowEachOther() {
    Election one = shared.get(0).election("job");
    assertEquals(Optional.empty(), await(one.leader()));
    FencedLock first = await(one.campaign("one").leadership());
    Future<FencedLock> waiting = shared.get(1).election("job").campaign("two").leadership();
    Election seen = shared.get(2).election("job");
    assertEquals(Optional.of(new Election.Leader("one", first.token())), await(seen.leader()));
    await(shared.get(0).close());
    await(first.lost());
    assertTrue(first.lost().isComplete(), "a job on another thread asks this between two steps");
    FencedLock second = await(waiting);
    assertTrue(second.isHeld() && !first.isHeld());
    assertEquals(Optional.of(new Election.Leader("two", second.token())), await(seen.leader()));
    assertEquals(Reason.CLOSED, reason(one.campaign("one").leadership()));
  }

  @Test
  void aCandidateThatWithdrawsNeverLeads() {
    Election election = shared.get(0).election("job");
    Candidacy leading = election.campaign("leading");
    await(leading.leadership());
    Candidacy waiting = shared.get(1).election("job").campaign("waiting");
    await(waiting.withdraw());
    assertEquals(Reason.CLOSED, reason(waiting.leadership()));
    await(leading.withdraw());
    assertFalse(await(leading.leadership()).isHeld());
    assertEquals(Optional.empty(), await(election.leader()));
    await(leading.withdraw());
  }

  @Test
  void aCounterIsSharedByAllServers() {
    Counter one = await(shared.get(0).getCounter("c"));
    Counter two = await(shared.get(1).getCounter("c"));
    assertEquals(List.of(1L, 1L, 5L, 3L, 2L, 2L), List.of(await(one.incrementAndGet()), await(two.getAndIncrement()),
      await(one.addAndGet(3)), await(two.addAndGet(-2)), await(one.decrementAndGet()), await(two.getAndAdd(0))));
    assertFalse(await(one.compareAndSet(3, 9)));
    assertTrue(await(one.compareAndSet(2, 9)));
    assertEquals(9, await(two.get()));
  }

  @Test
  void aMapBehavesLikeAnAsyncMap() {
    RaftMap<String, String> map = await(shared.get(0).getAsyncMap("m", Codec.text()));
    AsyncMap<String, String> other = await(shared.get(1).getAsyncMap("m", Codec.text()));
    assertNull(await(map.get("k")));
    assertNull(await(map.putIfAbsent("k", "1")));
    assertEquals("1", await(other.putIfAbsent("k", "2")));
    assertEquals("1", await(map.replace("k", "2")));
    assertNull(await(map.replace("none", "2")));
    assertFalse(await(other.replaceIfPresent("k", "1", "3")));
    assertTrue(await(other.replaceIfPresent("k", "2", "3")));
    assertFalse(await(map.removeIfPresent("k", "2")));
    await(other.put("a", "0"));
    assertEquals(Map.of("a", "0", "k", "3"), await(map.entries()));
    assertEquals(List.of("0", "3"), await(map.values()));
    assertEquals(Set.of("a", "k"), await(map.keys()));
    assertEquals(2, await(map.size()));
    assertEquals("3", await(map.remove("k")));
    assertTrue(await(map.removeIfPresent("a", "0")));
    await(other.put("b", "1"));
    await(map.clear());
    assertEquals(0, await(other.size()));
    for (Future<?> wrong : List.of(map.put("k", "v", 0), map.put("k", "v", -1),
      map.put("k", "v".repeat(SharedDataOptions.DEFAULT_MAX_VALUE_BYTES + 1)),
      map.put("k".repeat(SharedDataOptions.DEFAULT_MAX_KEY_BYTES + 1), "v"),
      map.get("k".repeat(Limits.KEY_BYTES + 1)))) {
      assertThrows(IllegalArgumentException.class, () -> await(wrong));
    }
  }

  @Test
  void entriesExpireAfterTheirTimeToLiveAndWatchersSeeIt() throws InterruptedException {
    RaftMap<String, String> map = await(shared.get(0).getAsyncMap("m", Codec.text()));
    RaftMap<String, String> other = await(shared.get(1).getAsyncMap("m", Codec.text()));
    BlockingQueue<MapChange<String, String>> told = new LinkedBlockingQueue<>();
    Watch watch = await(other.watch("k", told::add));
    await(map.put("other", "1"));
    await(map.put("k", "1", 50));
    MapChange<String, String> put = told.take();
    MapChange<String, String> gone = told.take();
    assertEquals(List.of(MapChange.Kind.PUT, MapChange.Kind.EXPIRED), List.of(put.kind(), gone.kind()));
    assertEquals(Optional.of("1"), put.value());
    watch.close();
    await(watch.ended());
    await(map.put("k", "2"));
    BlockingQueue<MapChange<String, String>> rest = new LinkedBlockingQueue<>();
    Watch again = await(shared.get(2).getAsyncMap("m", Codec.text())).watch("k", put.revision(), rest::add);
    assertEquals(gone, rest.take(), "a revision is good on every server");
    assertEquals(Optional.of("2"), rest.take().value());
    assertEquals(0, told.size());
    await(shared.get(2).close());
    assertEquals(Reason.CLOSED, reason(again.ended()));
    assertTrue(again.ended().isComplete());
    Watch broken = map.watch("", 0, change -> {
      throw new IllegalStateException("broken");
    });
    assertThrows(IllegalStateException.class, () -> await(broken.ended()));
  }

  @Test
  void aServiceIsListedUntilItsServerIsGone() throws InterruptedException {
    BlockingQueue<List<String>> told = new LinkedBlockingQueue<>();
    shared.get(2).services().watch("web", all -> told.add(all.stream().map(ServiceInstance::id).toList()));
    assertEquals(List.of(), told.take());
    Registration one = await(shared.get(0).services().register("web", "1", new JsonObject().put("port", 80)));
    assertEquals(List.of("1"), told.take());
    Registration two = await(shared.get(1).services().register("web", "2", new JsonObject()));
    assertEquals(List.of("1", "2"), told.take());
    assertTrue(one.isRegistered() && two.isRegistered());
    assertEquals(80, await(shared.get(2).services().lookup("web")).get(0).metadata().getInteger("port"));
    await(one.close());
    assertEquals(List.of("2"), told.take());
    await(shared.get(1).services().register("web", "3", new JsonObject(), 1_000));
    await(nodes.get(1).stop());
    until("the service 3 has expired", () -> Waiting.answer(() -> shared.get(2).services().lookup("web")).stream()
      .map(ServiceInstance::id).toList().equals(List.of("2")));
    until("the watcher is notified", () -> List.of("2").equals(told.poll()) && told.isEmpty());
  }

  @Test
  void anInstanceThatAnotherHasReplacedIsListedAgainWhenThatIsGone() {
    Registration first = await(shared.get(0).services().register("web", "1", new JsonObject().put("port", 80)));
    Registration second = await(shared.get(1).services().register("web", "1", new JsonObject().put("port", 81)));
    until("the first instance is not listed", () -> !first.isRegistered());
    assertTrue(second.isRegistered());
    await(second.close());
    until("the first instance is listed again", first::isRegistered);
    assertEquals(80, await(shared.get(2).services().lookup("web")).get(0).metadata().getInteger("port"));
    await(first.close());
    assertEquals(List.of(), await(shared.get(2).services().lookup("web")));
  }

  @Test
  void futuresCompleteOnTheContextOfTheCaller() {
    Context caller = vertx.getOrCreateContext();
    Promise<Context> completed = Promise.promise();
    Promise<Context> lost = Promise.promise();
    caller.runOnContext(hop -> shared.get(0).getLock("l").onSuccess(lock -> {
      completed.complete(Vertx.currentContext());
      lock.lost().onSuccess(over -> lost.complete(Vertx.currentContext()));
    }));
    assertSame(caller, await(completed.future()));
    await(shared.get(0).close());
    assertSame(caller, await(lost.future()));
  }

  @Test
  void aStateMachineWithoutSharedDataIsRecognized() {
    RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId("d").setAddress("d"), InMemoryLog.create(),
      SnapshotStore.none(), TypedStateMachine.create(Codec.text(), Codec.text(), text -> "no reply of ours"),
      InProcessPeers.create());
    nodes.add(node);
    await(node.start());
    RaftSharedData misled = RaftSharedData.create(vertx, node);
    Throwable cause = assertThrows(Exception.class, () -> await(misled.getLockWithTimeout("l", 20_000)));
    assertTrue(cause.getMessage().contains("SharedStateMachine"), cause.getMessage());
  }

  @Test
  void optionsAreValidatedAndConvertedToJson() {
    JsonObject json = new SharedDataOptions().setLeaseMillis(3_000).setMaxClockDrift(0.2).setLockTimeout(1)
      .setTickMillis(2).toJson();
    assertEquals(json, new SharedDataOptions(json).toJson());
    assertEquals(2000, new SharedDataOptions(new JsonObject().put("leaseMillis", "2s")).getLeaseMillis());
    assertEquals("unknown option 'lease'; known: holderName, leaseMillis, lockTimeout, maxBytes, maxClockDrift,"
      + " maxHeapShare, maxItems, maxKeyBytes, maxValueBytes, maxWaiting, tickMillis",
      assertThrows(IllegalArgumentException.class, () -> new SharedDataOptions(new JsonObject().put("lease", 1)))
        .getMessage());
    for (SharedDataOptions wrong : List.of(new SharedDataOptions().setLeaseMillis(99),
      new SharedDataOptions().setMaxClockDrift(-0.1), new SharedDataOptions().setTickMillis(0),
      new SharedDataOptions().setLockTimeout(-1))) {
      assertThrows(IllegalArgumentException.class, () -> RaftSharedData.create(vertx, nodes.get(0), wrong));
    }
  }
}
