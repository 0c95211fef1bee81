package io.rafty.vertx.shared;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Role;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A node without Raft that treats commands as badly as the contract of {@link RaftNode} allows. A command is applied at
 * most once, but it may be overtaken, and it may be applied long after its outcome was reported as unknown.
 */
final class UnreliableNode {

  /** What happens to the commands that are sent now. */
  enum Fault { NONE, LATE_COMMANDS, LATE_ANSWERS, FAILURES, CUT_OFF }

  private static final NodeState FOLLOWER = new NodeState("follower", Role.FOLLOWER, 1, Optional.empty(),
    Optional.of("leader"), 0, 0, 0, 0, Configuration.NONE, true, "");

  private final Env env;
  private final RandomGenerator random;
  private final int maxDelay;
  private final int queryDelay;
  private final Function<Buffer, Future<Buffer>> apply;
  private final Function<Buffer, Future<Buffer>> query;
  private Fault fault = Fault.NONE;

  UnreliableNode(Env env, RandomGenerator random, int maxDelay, Function<Buffer, Future<Buffer>> apply,
                 Function<Buffer, Future<Buffer>> query) {
    this.env = env;
    this.random = random;
    this.maxDelay = maxDelay;
    // The node may run on another event loop than its callers. That delays all queries equally, so they stay in order.
    this.queryDelay = random.nextBoolean() ? 0 : random.nextInt(maxDelay / 5);
    this.apply = apply;
    this.query = query;
  }

  void setFault(Fault next) {
    fault = next;
  }

  RaftNode node() {
    return (RaftNode) Proxy.newProxyInstance(RaftNode.class.getClassLoader(), new Class<?>[] {RaftNode.class},
      (proxy, method, arguments) -> switch (method.getName()) {
        case "request" -> request((Buffer) arguments[0]);
        case "read", "readLocal" -> deliver(query, (Buffer) arguments[0], queryDelay, queryDelay);
        case "state" -> FOLLOWER;
        case "name" -> "";
        case "node", "onChange" -> proxy;
        default -> throw new UnsupportedOperationException(method.getName());
      });
  }

  private Future<Buffer> request(Buffer command) {
    return switch (fault) {
      case NONE -> deliver(apply, command, 1, 1);
      case LATE_COMMANDS -> deliver(apply, command, random.nextInt(maxDelay), 1);
      case LATE_ANSWERS -> deliver(apply, command, 1, random.nextInt(maxDelay));
      case FAILURES -> random.nextBoolean() ? deliver(apply, command, 1, 1) : failAtRandom(command);
      case CUT_OFF -> failAfter(maxDelay, new UnknownOutcomeException("no answer"));
    };
  }

  private Future<Buffer> failAtRandom(Buffer command) {
    return switch (random.nextInt(6)) {
      case 0 -> failAfter(1, new RejectedException(RejectedException.Reason.OVERLOADED, "busy"));
      case 1 -> failAfter(1, new RejectedException(RejectedException.Reason.NO_LEADER, "no leader"));
      case 2 -> failAfter(1, new UnknownOutcomeException("the command is lost"));
      default -> {
        deliver(apply, command, random.nextInt(maxDelay), 0);
        yield failAfter(random.nextInt(maxDelay / 10), new UnknownOutcomeException("the leader has changed"));
      }
    };
  }

  private Future<Buffer> failAfter(long millis, Throwable failure) {
    return Future.future(answer -> env.schedule(millis, () -> answer.fail(failure)));
  }

  private Future<Buffer> deliver(Function<Buffer, Future<Buffer>> receiver, Buffer bytes, long there, long back) {
    Promise<Buffer> answer = Promise.promise();
    env.schedule(there, () -> receiver.apply(bytes).onComplete(end -> env.schedule(back, () -> answer.handle(end))));
    return answer.future();
  }
}
