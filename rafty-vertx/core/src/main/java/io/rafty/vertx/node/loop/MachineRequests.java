package io.rafty.vertx.node.loop;

import io.rafty.vertx.Member;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.node.RequestLimits;
import io.rafty.vertx.options.FixedLimits;
import io.rafty.vertx.session.Envelope;
import io.rafty.vertx.spi.RaftMeasurements.RequestKind;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.function.Function;

/**
 * The application's requests to one of the node's state machines. The node reads a command or query in a later turn,
 * but the caller may reuse its buffer at once, so each is copied on the caller's thread.
 */
record MachineRequests(String name, LocalNode node) implements ReplicatedMachine {

  /** Only the node can tell which requests are urgent, so all that are small enough get this room beyond the limit. */
  private static final long URGENT_ROOM = (long) FixedLimits.URGENT_REQUESTS * RequestLimits.URGENT_BYTES;

  @Override
  public Future<Buffer> request(Buffer command) {
    return make(RequestKind.COMMAND, Objects.requireNonNull(command, "command"), own -> new Command(name, own));
  }

  @Override
  public Future<Buffer> request(String key, Buffer command) {
    return keyed(key, Objects.requireNonNull(command, "command"),
      own -> (loop, now, caller) -> loop.commands().admit(name, own).request(now, key, own, caller));
  }

  @Override
  public Future<Buffer> request(String key, long since, Buffer command) {
    Objects.requireNonNull(command, "command");
    if (since < 0) {
      return Future.failedFuture(new IllegalArgumentException("an index must not be negative: " + since));
    }
    return keyed(key, command,
      own -> (loop, now, caller) -> loop.commands().admit(name, own).request(now, key, since, own, caller));
  }

  private Future<Buffer> keyed(String key, Buffer command, Function<Buffer, Inbox.Work> work) {
    if (!Envelope.validKey(key)) {
      return Future.failedFuture(new IllegalArgumentException("an idempotency key must have 1 to "
        + Envelope.MAX_KEY_LENGTH + " printable ASCII characters without spaces, not '" + key + "'"));
    }
    return make(RequestKind.COMMAND, command, work);
  }

  @Override
  public Future<Buffer> read(Buffer query) {
    return make(RequestKind.READ, Objects.requireNonNull(query, "query"),
      own -> (loop, now, caller) -> loop.reads().read(name, own, 0, true).onComplete(caller));
  }

  @Override
  public Future<Buffer> readStale(Buffer query, long maxAgeMillis) {
    return make(RequestKind.STALE_READ, Objects.requireNonNull(query, "query"),
      own -> (loop, now, caller) -> loop.reads().read(name, own, maxAgeMillis, true).onComplete(caller));
  }

  @Override
  public Future<Buffer> readLocal(Buffer query) {
    return make(RequestKind.LOCAL_READ, Objects.requireNonNull(query, "query"),
      own -> (loop, now, caller) -> loop.reads().local(name, own).onComplete(caller));
  }

  /** A request that is to be rejected is not copied, but reaches the node all the same: its meters must count it. */
  private Future<Buffer> make(RequestKind kind, Buffer body, Function<Buffer, Inbox.Work> work) {
    int length = body.length();
    if (length > node.limits().getMaxCommandBytes()) {
      return node.observe(kind, 0, work.apply(body));
    }
    long waiting = node.waitingBytes();
    long reserve = length <= RequestLimits.URGENT_BYTES ? URGENT_ROOM : 0;
    if (waiting >= node.limits().getMaxPendingBytes() + reserve) {
      return node.observe(kind, 0, (loop, now, caller) -> caller.fail(overloaded(waiting)));
    }
    if (node.sharedInbox().lacks(length - reserve)) {
      RejectedException full = node.sharedInbox().refusal(node.state().leaderId().orElse(Member.NO_ID));
      return node.observe(kind, 0, (loop, now, caller) -> caller.fail(full));
    }
    return node.observe(kind, length, work.apply(Buffer.buffer(length).appendBuffer(body)));
  }

  private RejectedException overloaded(long waiting) {
    return new RejectedException(RejectedException.Reason.OVERLOADED, "requests of " + waiting
      + " bytes wait for the node's thread; option maxPendingBytes allows " + node.limits().getMaxPendingBytes()
      + ". Retry a little later", node.state().leaderId().orElse(Member.NO_ID));
  }

  /** The most frequent request. A lambda would cost a call into the JVM until it is fully compiled. */
  private record Command(String name, Buffer command) implements Inbox.Work {

    @Override
    public void begin(NodeLoop loop, long now, Completable<Buffer> caller) {
      loop.commands().admit(name, command).request(now, command, caller);
    }
  }
}
