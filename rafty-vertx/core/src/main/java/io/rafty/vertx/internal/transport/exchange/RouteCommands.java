package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.UnknownOutcomeException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The commands of one HTTP request. It gives each of them its own idempotency key, and counts those that have taken
 * effect, or still may. May be used from any thread.
 */
public final class RouteCommands {

  private static final String KEY = RouteCommands.class.getName();

  private final AtomicInteger count = new AtomicInteger();
  private final AtomicReference<List<KeyPositions>> groups = new AtomicReference<>(List.of());
  /** Present once a group has found that the key belongs to another request. */
  private volatile Optional<RejectedException> reused = Optional.empty();

  /** The commands of a route's request. */
  public static RouteCommands of(RoutingContext context) {
    RouteCommands commands = context.get(KEY);
    if (commands == null) {
      commands = new RouteCommands();
      context.put(KEY, commands);
    }
    return commands;
  }

  /** Sends a command of a request without a key. */
  public Future<Buffer> send(ReplicatedMachine machine, Buffer command) {
    return track(machine.request(command));
  }

  /** Sends the next command of a request with this key. */
  public Future<Buffer> send(CallerKey key, ReplicatedMachine machine, Buffer command) {
    KeyPositions group = positions(machine.node());
    // the caller may reuse its buffer while the command waits
    Buffer own = group.isBusy() ? command.copy() : command;
    return track(group.add(
      new KeyPositions.Command(machine.name(), () -> own, position -> sendAt(key.at(position), machine, own))));
  }

  private Future<Buffer> sendAt(CallerKey key, ReplicatedMachine machine, Buffer command) {
    Optional<RejectedException> earlier = reused;
    return earlier.isPresent() ? Future.failedFuture(earlier.get())
      : key.send(machine.node().endpoint(), machine.name(), true, command).andThen(outcome -> {
        if (outcome.cause() instanceof RejectedException why && why.reason() == RejectedException.Reason.KEY_REUSED) {
          reused = Optional.of(why);
        }
      });
  }

  /** Gives a position to a command of a request with a key, which was rejected before it was encoded. */
  public Future<Buffer> rejected(ReplicatedMachine machine, Supplier<Buffer> command, Future<Buffer> rejection) {
    return positions(machine.node()).add(new KeyPositions.Command(machine.name(), command, _ -> rejection));
  }

  private KeyPositions positions(RaftNode node) {
    while (true) {
      List<KeyPositions> known = Objects.requireNonNull(groups.get());
      for (KeyPositions group : known) {
        if (group.isFor(node)) {
          return group;
        }
      }
      groups.compareAndSet(known, Stream.concat(known.stream(), Stream.of(new KeyPositions(node))).toList());
    }
  }

  /** Counts a command until it has certainly failed. */
  private Future<Buffer> track(Future<Buffer> result) {
    count.incrementAndGet();
    return result.andThen(outcome -> {
      if (outcome.cause() instanceof RejectedException || outcome.cause() instanceof CommandFailedException) {
        count.decrementAndGet();
      }
    });
  }

  /** The failure for the caller of a route whose command may have taken effect. It reveals nothing of the cause. */
  public static UnknownOutcomeException unknownOutcome() {
    return new UnknownOutcomeException("the request may have taken effect. It is safe to retry only with the same"
      + " Idempotency-Key");
  }

  public static boolean mayHaveTakenEffect(RoutingContext context) {
    RouteCommands commands = context.get(KEY);
    return commands != null && commands.mayHaveTakenEffect();
  }

  public boolean mayHaveTakenEffect() {
    return count.get() > 0;
  }
}
