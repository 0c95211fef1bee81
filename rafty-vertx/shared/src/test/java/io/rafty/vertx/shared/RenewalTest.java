package io.rafty.vertx.shared;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.rafty.vertx.shared.internal.locks.Locks;
import io.rafty.vertx.shared.internal.services.Services;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A server does not lose its leases because it or the leader is overloaded. */
class RenewalTest {

  private static final int MOST = 10;
  private static final SharedDataOptions NAMED = new SharedDataOptions().setHolderName("a");

  /** How long a read takes under load: longer than a server waits before it reads again. */
  private static final long READ_MILLIS = 1_100;

  private final Vertx vertx = Vertx.vertx();
  private final InProcessPeers peers = InProcessPeers.create();
  private volatile Promise<Void> gate = Promise.promise();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** A state machine that answers nothing while the gate is shut: until then all requests are open. */
  private final class Gated implements StateMachine {

    private final SharedStateMachine machine = SharedStateMachine.create();

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return gate.future().compose(open -> machine.apply(index, command));
    }

    @Override
    public boolean isUrgent(Buffer command) {
      return machine.isUrgent(command);
    }
  }

  private List<RaftNode> cluster() {
    gate.complete();
    List<RaftNode> nodes = List.of("a", "b", "c").stream().map(id -> {
      RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId(id).setAddress(id)
        .setMaxPendingRequests(MOST).setRequestTimeout(Waiting.HANGS), InMemoryLog.create(), SnapshotStore.none(),
        new Gated(), peers);
      peers.register(id, node);
      Postmortem.of(id, node::state);
      return node;
    }).toList();
    nodes.forEach(node -> await(node.start()));
    // after this each server has a session, and knows the leader
    nodes.forEach(node -> Waiting.answer(() -> node.request(new Command.Tick().encode())));
    until("all are members", () -> nodes.stream().allMatch(node -> node.state().configuration().members().size() == 3));
    return nodes;
  }

  @Test
  void anOverloadedServerStillAcceptsRenewals() {
    List<RaftNode> nodes = cluster();
    gate = Promise.promise();
    Buffer other = new Command.Add("load", 1).encode();
    List<Future<Buffer>> load = new ArrayList<>();
    List<Future<Buffer>> renewals = new ArrayList<>();
    for (RaftNode node : nodes) {
      until("the server is overloaded", () -> {
        Future<Buffer> request = node.request(other);
        load.add(request);
        await(node.vitals());
        return request.cause() instanceof RejectedException rejected && rejected.reason() == Reason.OVERLOADED;
      });
      renewals.add(node.request(new Command.Keep(7).encode()));
    }
    for (RaftNode node : nodes) {
      assertEquals(Reason.OVERLOADED, assertThrows(RejectedException.class, () -> await(node.request(other))).reason());
    }
    renewals.forEach(each -> assertFalse(each.failed(), () -> "refused: " + each.cause()));
    gate.complete();
    renewals.forEach(each -> assertEquals(Status.GONE, SharedReply.decode(await(each)).status()));
  }

  @Test
  void aRefusedRenewalIsRetriedLongBeforeTheLeaseExpires() {
    PassingTime clock = new PassingTime();
    AtomicInteger asked = new AtomicInteger();
    RaftNode busy = (RaftNode) Proxy.newProxyInstance(RaftNode.class.getClassLoader(), new Class<?>[] {RaftNode.class},
      (proxy, method, arguments) -> method.getName().equals("readLocal") || asked.getAndIncrement() % 8 == 0
        ? Future.succeededFuture(SharedReply.of(Status.OK, 1).encode())
        : Future.failedFuture(new RejectedException(Reason.OVERLOADED, "busy")));
    LeaseKeeper lease = new LeaseKeeper(access(clock, busy), 10_000, 0, LeaseKeeper.RENEWALS);
    LeaseKeeper.HeldLease held = await(lease.ensure());
    held.addUser(() -> { });
    clock.pass(100_000);
    assertTrue(held.valid(), () -> "lost, although one renewal of eight was accepted, of " + asked);
    assertTrue(asked.get() < 400, () -> asked + " commands for ten leases");
  }

  /** A server that forwards commands to the leader, and answers local reads from a copy of the state. */
  private static RaftNode follower(PassingTime clock, SharedStateMachine leader, SharedStateMachine copy,
                                   List<Buffer> commands) {
    return (RaftNode) Proxy.newProxyInstance(RaftNode.class.getClassLoader(), new Class<?>[] {RaftNode.class},
      (proxy, method, arguments) -> switch (method.getName()) {
        case "request" -> {
          commands.add((Buffer) arguments[0]);
          yield leader.apply(commands.size(), clock.now(), (Buffer) arguments[0]);
        }
        case "readLocal" -> copy.query((Buffer) arguments[0]);
        case "read" -> {
          Promise<Buffer> answer = Promise.promise();
          if (copy == leader) {
            clock.schedule(READ_MILLIS, () -> copy.query((Buffer) arguments[0]).onComplete(answer));
          }
          yield answer.future();
        }
        default -> throw new UnsupportedOperationException(method.getName());
      });
  }

  private static SharedReply apply(SharedStateMachine leader, PassingTime clock, Command command) {
    return SharedReply.decode(await(leader.apply(1, clock.now(), command.encode())));
  }

  @Test
  void aServerThatIsBehindIsGrantedTheLockForWhichItWaits() {
    PassingTime clock = new PassingTime();
    SharedStateMachine leader = SharedStateMachine.create();
    long other = apply(leader, clock, new Command.Open(3_600_000)).number();
    apply(leader, clock, new Command.Acquire(new ClaimId(other, 1, "lock/l"), 1, Buffer.buffer()));
    Locks locks = Solo.locks(access(clock, follower(clock, leader, SharedStateMachine.create(),
      new ArrayList<>())), NAMED);
    locks.watchCopy();
    Future<FencedLock> waiting = locks.lock("l", 3_600_000);
    clock.pass(60_000);
    assertFalse(waiting.isComplete());
    apply(leader, clock, new Command.Release(new ClaimId(other, 1, "lock/l")));
    clock.pass(10_000);
    assertTrue(waiting.isComplete() && waiting.result().isHeld(), "the lock is granted, and not used");
  }

  @Test
  void aThousandWaitingRequestsSendNoCommandsAsLongAsTheirServerKeepsUp() {
    PassingTime clock = new PassingTime();
    SharedStateMachine state = SharedStateMachine.create();
    List<Buffer> commands = new ArrayList<>();
    Locks locks = Solo.locks(access(clock, follower(clock, state, state, commands)), NAMED);
    locks.watchCopy();
    FencedLock held = await(locks.lock("l", 3_600_000));
    List<Future<FencedLock>> waiting = new ArrayList<>();
    for (int i = 0; i < SharedDataOptions.DEFAULT_MAX_WAITING; i++) {
      waiting.add(locks.lock("l", 3_600_000));
    }
    commands.clear();
    clock.pass(100_000);
    assertTrue(commands.size() < 100, () -> commands.size() + " commands for ten leases");
    await(held.unlock());
    assertTrue(waiting.get(0).result().isHeld());
  }

  @Test
  void aThousandWaitingRequestsAskTheLeaderInTurnIfTheirServerIsBehind() {
    PassingTime clock = new PassingTime();
    List<Buffer> commands = new ArrayList<>();
    Locks locks = Solo.locks(access(clock, follower(clock, SharedStateMachine.create(),
      SharedStateMachine.create(), commands)), NAMED);
    locks.watchCopy();
    FencedLock held = await(locks.lock("l", 3_600_000));
    List<Future<FencedLock>> waiting = new ArrayList<>();
    for (int i = 0; i < SharedDataOptions.DEFAULT_MAX_WAITING; i++) {
      waiting.add(locks.lock("l", 3_600_000));
    }
    commands.clear();
    clock.pass(20_000);
    assertTrue(commands.size() < 20 * 150, () -> commands.size() + " commands in 20 seconds");
    await(held.unlock());
    clock.pass(20_000);
    assertTrue(waiting.get(0).isComplete(), "the lock is granted, and not used");
  }

  /** The first instance loses its lease as after a pause of its server. */
  @Test
  void anInstanceThatWasReplacedWaitsUntilItsSuccessorIsGoneEvenIfItLosesItsLease() {
    PassingTime clock = new PassingTime();
    SharedStateMachine state = SharedStateMachine.create();
    Services services = new Services(access(clock, follower(clock, state, state, new ArrayList<>())),
      new SharedDataOptions());
    Registration first = await(services.register("web", "1", new JsonObject().put("port", 80)));
    Registration successor = await(services.register("web", "1", new JsonObject().put("port", 81)));
    apply(state, clock, new Command.End(1));
    clock.pass(60_000);
    assertTrue(successor.isRegistered() && !first.isRegistered(), "the successor runs, and is not listed");
    await(successor.close());
    clock.pass(60_000);
    assertTrue(first.isRegistered(), "the first instance runs, and is not listed");
  }

  /** All its reads succeed, late, because it applies each command late. */
  @Test
  void aServerThatStaysBehindIsGrantedTheLockForWhichItWaits() {
    PassingTime clock = new PassingTime();
    long behind = 20_000;
    SharedStateMachine leader = SharedStateMachine.create();
    SharedStateMachine copy = SharedStateMachine.create();
    List<Buffer> commands = new ArrayList<>();
    RaftNode node = (RaftNode) Proxy.newProxyInstance(RaftNode.class.getClassLoader(), new Class<?>[] {RaftNode.class},
      (proxy, method, arguments) -> switch (method.getName()) {
        case "request" -> {
          Buffer command = (Buffer) arguments[0];
          commands.add(command);
          int index = commands.size();
          long sent = clock.now();
          clock.schedule(behind, () -> copy.apply(index, sent, command));
          yield leader.apply(index, sent, command);
        }
        case "readLocal" -> copy.query((Buffer) arguments[0]);
        case "read" -> {
          Promise<Buffer> answer = Promise.promise();
          clock.schedule(behind, () -> copy.query((Buffer) arguments[0]).onComplete(answer));
          yield answer.future();
        }
        default -> throw new UnsupportedOperationException(method.getName());
      });
    Locks locks = Solo.locks(access(clock, node), NAMED);
    locks.watchCopy();
    FencedLock held = await(locks.lock("l", 3_600_000));
    Future<FencedLock> waiting = locks.lock("l", 3_600_000);
    clock.pass(60_000);
    assertFalse(waiting.isComplete());
    await(held.unlock());
    clock.pass(10_000);
    assertTrue(waiting.isComplete() && waiting.result().isHeld(), "the lock is granted, and not used");
  }

  private static StateAccess access(PassingTime clock, RaftNode node) {
    return new StateAccess(clock, () -> node, new SharedDataOptions());
  }
}
