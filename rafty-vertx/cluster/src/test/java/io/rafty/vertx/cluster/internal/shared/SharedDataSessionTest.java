package io.rafty.vertx.cluster.internal.shared;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Role;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.cluster.internal.group.Storage;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.SharedStateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A session on a replica that has a quorum, but whose commands may fail. */
class SharedDataSessionTest {

  private static final long WALL_CLOCK = 1_700_000_000_000L;
  private static final NodeState FOLLOWER = new NodeState("follower", Role.FOLLOWER, 1, Optional.empty(),
    Optional.of("leader"), 0, 0, 0, 0, Configuration.NONE, true, "");

  private final PassingTime clock = new PassingTime();
  private final SharedStateMachine machine = SharedStateMachine.create();
  /** The failures of the next commands, none of which is applied. */
  private final Deque<Throwable> failures = new ArrayDeque<>();
  private final Host host = stub(Host.class, (proxy, method, arguments) -> switch (method.getName()) {
    case "env" -> clock;
    case "port" -> RaftClusterOptions.DEFAULT_PORT;
    case "wallClock" -> WALL_CLOCK + clock.now();
    default -> throw new UnsupportedOperationException(method.getName());
  });
  private final RaftNode node = stub(RaftNode.class, (proxy, method, arguments) -> switch (method.getName()) {
    case "request" -> request((Buffer) arguments[0]);
    case "read", "readLocal" -> machine.query((Buffer) arguments[0]);
    case "state" -> FOLLOWER;
    case "node", "machine" -> proxy;
    default -> throw new UnsupportedOperationException(method.getName());
  });

  @Test
  void theFirstTokenExceedsThoseOfEarlierClustersEvenIfTheFirstCommandsFail() {
    failures.addAll(List.of(new RejectedException(RejectedException.Reason.OVERLOADED, "busy"),
      new UnknownOutcomeException("lost")));
    Self self = new Self("node", host, new RaftClusterOptions());
    Replica<SharedStateMachine> replica = new Replica<>(clock, self.timing(), machine, Storage.inMemory(), any -> node);
    replica.confirm();

    SharedDataSession session = new SharedDataSession(self, replica, () -> { });
    while (!session.usable()) {
      assertTrue(clock.now() < self.timing().answer(), "the data does not become usable");
      session.tick();
      clock.pass(self.timing().tick());
    }
    Future<FencedLock> lock = session.data().getLock("lock");
    clock.pass(self.timing().answer());

    assertTrue(lock.result().token() > WALL_CLOCK * 1_000, () -> "token " + lock.result().token());
  }

  private Future<Buffer> request(Buffer command) {
    return Future.<Void>future(sent -> clock.schedule(1, sent::complete)).compose(sent -> failures.isEmpty()
      ? machine.apply(0, clock.now(), command) : Future.failedFuture(failures.remove()));
  }

  private static <T> T stub(Class<T> type, InvocationHandler methods) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, methods));
  }
}
