package io.rafty.vertx.shared;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.shared.format.ClaimId;
import io.rafty.vertx.shared.format.Command;
import io.rafty.vertx.shared.format.Condition;
import io.rafty.vertx.shared.format.Query;
import io.rafty.vertx.shared.format.SharedReply;
import io.rafty.vertx.shared.format.SharedReply.Status;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.SplittableRandom;

/** A state machine, with a clock that a test moves. */
public final class Shared {

  public SharedStateMachine machine = SharedStateMachine.create();
  long index;
  long time = 1_000;

  public Shared at(long millis) {
    time = millis;
    return this;
  }

  public SharedReply apply(Command command) {
    return apply(command.encode());
  }

  SharedReply apply(Buffer command) {
    index++;
    return SharedReply.decode(machine.apply(index, time, command).result());
  }

  long open(long ttl) {
    return apply(new Command.Open(ttl)).number();
  }

  SharedReply acquire(long lease, String name) {
    return acquire(lease, 1, name, 1);
  }

  SharedReply acquire(long lease, long ticket, String name, int permits) {
    return apply(new Command.Acquire(new ClaimId(lease, ticket, name), permits, Buffer.buffer("of " + lease)));
  }

  SharedReply release(long lease, String name) {
    return apply(new Command.Release(new ClaimId(lease, 1, name)));
  }

  public SharedReply put(String map, String key, String value) {
    return put(map, key, value, 0, 0);
  }

  public SharedReply put(String map, String key, String value, long ttl, long lease) {
    return apply(new Command.Put(map, key, Condition.ANY, ttl, lease, Buffer.buffer(value)));
  }

  public Future<SharedReply> ask(Query query) {
    return machine.query(query.encode()).map(SharedReply::decode);
  }

  Optional<String> value(String map, String key) {
    return ask(new Query.Get(map, key)).result().value().map(Buffer::toString);
  }

  /** HOLDS if the lease holds the lock, otherwise WAITING or the status of the answer. */
  String holding(long lease, String name) {
    SharedReply reply = ask(new Query.Token(lease, new ClaimId(lease, 1, name), 0)).result();
    return reply == null ? "WAITING" : reply.status() == Status.OK ? "HOLDS" : reply.status().name();
  }

  public Buffer snapshot() {
    return all(machine.snapshot().result().orElseThrow());
  }

  public static Buffer all(ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    for (Optional<Buffer> next = chunks.next().result(); next.isPresent(); next = chunks.next().result()) {
      all.appendBuffer(next.get());
    }
    chunks.close();
    return all;
  }

  /** The same bytes, in pieces of random sizes. */
  static ChunkSource cut(Buffer all, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int[] at = {0};
    return () -> {
      int from = at[0];
      at[0] = Math.min(all.length(), from + 1 + random.nextInt(200));
      return Future.succeededFuture(from == all.length() ? Optional.empty() : Optional.of(all.getBuffer(from, at[0])));
    };
  }
}
