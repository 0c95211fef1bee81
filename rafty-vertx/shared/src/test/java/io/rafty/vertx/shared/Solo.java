package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.locks.Locks;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Shared data on one state machine without Raft, in a time that passes only when a test says so. */
public final class Solo {

  public final List<String> logged = new ArrayList<>();
  public final PassingTime clock = new PassingTime() {
    @Override
    public void log(Level level, String line, Optional<Throwable> cause) {
      logged.add(level + " " + line);
    }
  };
  public final Shared state = new Shared();
  /** If present, linearizable reads fail with this exception. */
  public Optional<Throwable> outage = Optional.empty();
  public int mostOpenCommands;
  private int openCommands;

  private final RaftNode node = (RaftNode) Proxy.newProxyInstance(RaftNode.class.getClassLoader(),
    new Class<?>[] {RaftNode.class}, (proxy, method, arguments) -> switch (method.getName()) {
      case "request" -> request((Buffer) arguments[0]);
      case "readLocal" -> soon(() -> state.machine.query((Buffer) arguments[0]));
      case "read" -> soon(() -> outage.map(Future::<Buffer>failedFuture)
        .orElseGet(() -> state.machine.query((Buffer) arguments[0])));
      default -> throw new UnsupportedOperationException(method.getName());
    });

  private Future<Buffer> request(Buffer command) {
    mostOpenCommands = Math.max(mostOpenCommands, ++openCommands);
    return soon(() -> {
      openCommands--;
      return state.machine.apply(0, clock.now(), command);
    });
  }

  private Future<Buffer> soon(Supplier<Future<Buffer>> answer) {
    return Future.future(promise -> clock.execute(() -> answer.get().onComplete(promise)));
  }

  public StateAccess access(SharedDataOptions options) {
    return new StateAccess(clock, () -> node, options);
  }

  RaftSharedData sharedData() {
    return RaftSharedData.acrossNodes(clock, () -> node, new SharedDataOptions());
  }

  /** Lets time pass until a call has ended. */
  public <T> Future<T> ended(Future<T> call) {
    for (int millis = 0; !call.isComplete(); millis++) {
      assertTrue(millis < 1_000, "the call does not end");
      clock.pass(millis == 0 ? 0 : 1);
    }
    return call;
  }

  public static Locks locks(StateAccess access, SharedDataOptions options) {
    return new Locks(access, options, LeaseKeeper.RENEWALS);
  }

  /** Logs may hold this condition, although no method of a map sends it. */
  static Condition atRevision(long revision) {
    return new Condition(Condition.Kind.REVISION, revision, Buffer.buffer());
  }
}
