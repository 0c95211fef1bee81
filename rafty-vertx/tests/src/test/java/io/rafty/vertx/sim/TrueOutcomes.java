package io.rafty.vertx.sim;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Sends numbered requests, and compares what their callers are told with what the state machines apply. Unlike the
 * check for linearizability, it needs no later read to notice a command, and handles any number of open requests. It
 * also checks the {@link CallerOrder}.
 */
public final class TrueOutcomes implements Observer {

  /**
   * The name of an invariant: a rejected command is never applied, no command is applied twice, and each caller gets
   * the result of its own command.
   */
  public static final String NAME = "true outcomes";
  /**
   * The name of an invariant: a read sees every command that was acknowledged, or seen by a read, before the read
   * began.
   */
  public static final String FRESH_READS = "fresh reads";

  /** A command of this size is urgent. */
  private static final int URGENT_BYTES = Integer.BYTES + 1;

  /** What is known about a request. */
  private static final class Request {

    private final SimServer server;
    private final int life;
    private Optional<Throwable> rejection = Optional.empty();
    private long appliedAt;
    private boolean ended;

    private Request(SimServer server) {
      this.server = server;
      this.life = server.lives();
    }
  }

  /** Counts commands. The result of a command is its number, followed by the count. */
  private static final class Counter implements StateMachine {

    private long count;
    private Future<Void> running = Future.succeededFuture();
    /** So many further commands are applied before {@link #running} has an effect. */
    private int beforeHang;

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      Future<Void> turn = beforeHang > 0 ? Future.succeededFuture() : running;
      beforeHang = Math.max(0, beforeHang - 1);
      return turn.map(resumed -> Buffer.buffer().appendInt(command.getInt(0)).appendLong(++count));
    }

    @Override
    public boolean isUrgent(Buffer command) {
      return command.length() == URGENT_BYTES;
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(Buffer.buffer().appendLong(count));
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer().appendLong(count))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      Buffer all = Buffer.buffer();
      return chunks.forEach(all::appendBuffer).onSuccess(done -> count = all.getLong(0));
    }
  }

  private final SimCluster cluster;
  private final List<Request> requests = new ArrayList<>();
  private final CallerOrder order = new CallerOrder();
  /** The highest count that a caller has seen. */
  private long seen;

  /** Installs the cluster's state machines, so it must be called before any server starts. */
  public TrueOutcomes(SimCluster cluster) {
    this.cluster = cluster;
    cluster.machines(Counter::new).watch(this);
  }

  /** Lets the state machine of a server hang in its next command, until the given time is over. */
  void hang(SimServer server, long millis) {
    hangAfter(server, 0, millis);
  }

  /** The same after so many further commands. */
  public void hangAfter(SimServer server, int commands, long millis) {
    ((Counter) server.machine()).beforeHang = commands;
    Promise<Void> resumed = Promise.promise();
    ((Counter) server.machine()).running = resumed.future();
    SimEnv process = server.env();
    cluster.world().after(1000 * millis, () -> process.execute(resumed::complete));
  }

  /** Sends a command to a server, once. */
  Future<Buffer> command(SimServer server, boolean withKey) {
    return command(server, withKey ? Optional.of("key-" + requests.size()) : Optional.empty());
  }

  /** Sends a new command to a server, once. Other commands may have the same key. */
  Future<Buffer> command(SimServer server, Optional<String> key) {
    return key.isEmpty() ? command(server, Integer.BYTES, false)
      : send(server, Optional.empty(), Integer.BYTES, command -> server.node().request(key.get(), command));
  }

  /** Sends a command without a key to a server. It has that many bytes, unless it is urgent. */
  public Future<Buffer> command(SimServer server, int bytes, boolean urgent) {
    return send(server, CallerOrder.callerOn(server).filter(caller -> !urgent), urgent ? URGENT_BYTES : bytes,
      server.node()::request);
  }

  /** Sends a command with the only client of the run. */
  Future<Buffer> command(Function<Buffer, Future<Buffer>> client, int bytes) {
    return send(cluster.servers().iterator().next(), Optional.of("the client"), bytes, client);
  }

  private Future<Buffer> send(SimServer server, Optional<String> orderedCaller, int bytes,
                              Function<Buffer, Future<Buffer>> way) {
    int number = requests.size();
    Request request = new Request(server);
    requests.add(request);
    orderedCaller.ifPresent(caller -> order.sent(caller, number));
    return way.apply(Buffer.buffer(new byte[bytes]).setInt(0, number))
      .onComplete((result, failure) -> cluster.judges().observe(server, () -> {
        request.ended = true;
        if (failure == null) {
          succeeded(number, result);
        } else {
          failed(number, failure);
        }
      }));
  }

  private void succeeded(int number, Buffer result) {
    cluster.coverage().count("commands that succeeded");
    if (requests.get(number).appliedAt == 0 || result.getInt(0) != number) {
      throw new Violation(NAME, "command " + number + " has the result of command " + result.getInt(0)
        + (requests.get(number).appliedAt == 0 ? ", and was not applied" : ""));
    }
    seen = Math.max(seen, result.getLong(Integer.BYTES));
  }

  private void failed(int number, Throwable failure) {
    if (failure instanceof RejectedException rejected) {
      cluster.coverage().count("commands rejected: " + rejected.reason());
      requests.get(number).rejection = Optional.of(failure);
      checkRejection(number);
    } else if (failure instanceof UnknownOutcomeException) {
      cluster.coverage().count("commands with unknown outcome");
    } else {
      throw new Violation(NAME, "command " + number + " is neither rejected nor of unknown outcome: " + failure);
    }
  }

  /** Sends a linearizable read to a server. */
  void read(SimServer server) {
    Request request = new Request(server);
    requests.add(request);
    long seenBefore = seen;
    server.node().read(Buffer.buffer("count")).onComplete(outcome -> request.ended = true)
      .onSuccess(result -> cluster.judges().observe(server, () -> {
        cluster.coverage().count("reads that succeeded");
        if (result.getLong(0) < seenBefore) {
          throw new Violation(FRESH_READS, "a read on " + server.id() + " sees " + result.getLong(0)
            + " commands, but a caller had seen " + seenBefore + " before the read began");
        }
        seen = Math.max(seen, result.getLong(0));
      }));
  }

  @Override
  public void applied(SimServer server, long index, Buffer command) {
    int number = command.getInt(0);
    Request request = requests.get(number);
    if (request.appliedAt != 0 && request.appliedAt != index) {
      throw new Violation(NAME, "command " + number + " is applied at entries " + request.appliedAt + " and " + index);
    }
    if (request.appliedAt == 0) {
      order.tookEffect(number);
    }
    request.appliedAt = index;
    checkRejection(number);
  }

  private void checkRejection(int number) {
    Request request = requests.get(number);
    if (request.appliedAt != 0 && request.rejection.isPresent()) {
      throw new Violation(NAME, "command " + number + " is applied at entry " + request.appliedAt + ", but "
        + request.server.id() + " has rejected it: " + request.rejection.get().getMessage());
    }
  }

  /** Throws if a request is still open, although its process runs. */
  void requireAllEnded() {
    long open = requests.stream()
      .filter(request -> !request.ended && request.server.running() && request.server.lives() == request.life).count();
    if (open > 0) {
      throw new Violation("liveness", open + " requests have not ended long after their timeout");
    }
  }
}
