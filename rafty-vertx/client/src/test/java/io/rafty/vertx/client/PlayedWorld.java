package io.rafty.vertx.client;

import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.ClientSSLOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Simulated servers whose answers a test chooses, and a virtual clock. */
final class PlayedWorld implements Env, Transport {

  /** How a server answers; if the result is empty, it is silent. */
  interface Play extends Function<ClientRequest, Optional<AttemptResult>> {
  }

  /** A message that has reached a server. */
  record Arrived(long at, String server, ClientRequest message) {

    String command() {
      return identity(message);
    }
  }

  private record Task(long at, long number, Runnable work) {
  }

  private static final long LONGEST_DELAY = 24 * 3_600_000;

  static final String BYTES = "application/octet-stream";
  static final String JSON = "application/json";
  static final List<String> THREE = List.of("a:1", "b:1", "c:1");

  final Map<String, Play> servers = new HashMap<>();
  final List<Arrived> arrived = new ArrayList<>();
  final List<String> asked = new ArrayList<>();
  /** Servers of other clusters, with the ids of those clusters. */
  final Map<String, String> foreign = new HashMap<>();
  Optional<JsonObject> status = Optional.of(new JsonObject());
  /** Servers whose status is not that of the others. */
  final Map<String, JsonObject> ownStatus = new HashMap<>();
  LongSupplier applied = () -> 0;
  UnaryOperator<ClientRequest> underWay = message -> message;
  /** How long each answer takes. */
  long answerMillis = 1;
  private final NavigableSet<Task> tasks =
    new TreeSet<>(Comparator.comparing(Task::at).thenComparing(Task::number));
  private final SplittableRandom random;
  /** How long the latest call has taken. */
  long took;
  private long now = 1000;
  private long number;

  PlayedWorld(long seed) {
    random = new SplittableRandom(seed);
  }

  static RaftClientOptions options() {
    return new RaftClientOptions().setServers(THREE);
  }

  ClientCore client(RaftClientOptions options) {
    return new ClientCore(options.validate(), this, random, this);
  }

  /** Runs until no task is left. A client that discovers its servers has one until it is closed. */
  void run() {
    runUntil(Long.MAX_VALUE);
  }

  void runUntil(long time) {
    while (!tasks.isEmpty() && tasks.first().at() <= time) {
      Task next = tasks.removeFirst();
      now = next.at();
      next.work().run();
    }
    now = time == Long.MAX_VALUE ? now : time;
  }

  /** Makes a call, runs until it has ended and open questions are answered, and returns the outcome. */
  Future<Buffer> call(ClientCore client, ClientRequest message, long timeout) {
    List<Future<Buffer>> ends = new ArrayList<>();
    long begun = now;
    client.begin(message, timeout, end -> {
      if (!ends.isEmpty()) {
        throw new AssertionError("a call has ended twice");
      }
      ends.add(end);
      took = now - begun;
    });
    while (ends.isEmpty()) {
      if (tasks.isEmpty() || now > begun + timeout) {
        throw new AssertionError("a call has not ended");
      }
      runUntil(tasks.first().at());
    }
    runUntil(now + answerMillis);
    return ends.get(0);
  }

  Future<Buffer> command(ClientCore client, String command) {
    return call(client, ClientRequest.command(Buffer.buffer(command)), 10_000);
  }

  /** What identifies a command to a cluster: its session or key, and its number. */
  static String identity(ClientRequest message) {
    return message.headers().get("X-Raft-Command").replaceFirst(" [0-9]+ [0-9]+$", "");
  }

  /** The last index that was applied before a command was first sent. */
  static long since(ClientRequest message) {
    return Long.parseLong(message.headers().get("X-Raft-Command").replaceFirst(".* ", ""));
  }

  static Optional<AttemptResult> result(ClientRequest message, String body) {
    return result(message, body, "");
  }

  static Optional<AttemptResult> result(ClientRequest message, String body, String applied) {
    return Optional.of(HttpResponses.of(message, new HttpResponses.Head(200, BYTES, "", applied), Buffer.buffer(body)));
  }

  static Optional<AttemptResult> rejected(ClientRequest message, int status, String reason, String retryAfter) {
    return rejected(message, status, reason, retryAfter, "");
  }

  static Optional<AttemptResult> rejected(ClientRequest message, int status, String reason, String retryAfter,
                                          String applied) {
    return Optional.of(HttpResponses.of(message, new HttpResponses.Head(status, JSON, retryAfter, applied),
      new JsonObject().put("error", reason).put("reason", "for a test").toBuffer()));
  }

  static Optional<AttemptResult> redirected(ClientRequest message, String leader) {
    return Optional.of(HttpResponses.of(message, new HttpResponses.Head(503, JSON, "1", ""), new JsonObject()
      .put("error", "NOT_LEADER").put("reason", "ask the leader").put("leader", leader).put("leaderAddress", leader)
      .toBuffer()));
  }

  /** A member is its address, which is also its id, or {@code id=ROLE}, or {@code id=ROLE=address}. */
  static JsonObject status(String leader, String... members) {
    JsonArray all = new JsonArray();
    for (String member : members) {
      String[] parts = member.split("=");
      all.add(new JsonObject().put("id", parts[0]).put("address", parts[parts.length == 3 ? 2 : 0])
        .put("role", parts.length == 1 ? "VOTER" : parts[1]));
    }
    return new JsonObject().put("leader", leader).put("leaderAddress", leader).put("members", all);
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public Timer schedule(long delayMillis, Runnable work) {
    if (delayMillis < 0 || delayMillis > LONGEST_DELAY) {
      throw new AssertionError("no client should wait for " + delayMillis + " ms");
    }
    Task task = new Task(now + delayMillis, ++number, work);
    tasks.add(task);
    return () -> tasks.remove(task);
  }

  @Override
  public boolean inContext() {
    return true;
  }

  @Override
  public void execute(Runnable task) {
    schedule(0, task);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Attempt send(Server server, ClientRequest given, Runnable sending, Consumer<AttemptResult> then) {
    ClientRequest message = underWay.apply(given);
    String name = server.toString();
    boolean isStatus = message.path().equals("/status");
    if (isStatus) {
      asked.add(name);
    }
    Optional<Play> play = Optional.ofNullable(servers.get(name));
    if (play.isPresent() && !isStatus) {
      arrived.add(new Arrived(now, name, message));
    }
    Optional<AttemptResult> reply = play.isEmpty()
      ? Optional.of(HttpResponses.refused("could not be reached: refused", 0))
      : isStatus ? status.map(json -> HttpResponses.of(message, new HttpResponses.Head(200, JSON, "", ""),
        ownStatus.getOrDefault(name, json).copy().put("id", name)
          .put("clusterId", foreign.getOrDefault(name, "c")).put("lastApplied", applied.getAsLong()).toBuffer()))
      : play.get().apply(message);
    Timer timer = reply.map(end -> schedule(answerMillis, () -> then.accept(end))).orElse(() -> { });
    if (play.isPresent()) {
      sending.run();
    }
    return timer::cancel;
  }

  @Override
  public Future<Void> updateSSLOptions(ClientSSLOptions tls) {
    return Future.failedFuture("there is no TLS here");
  }

  @Override
  public void updateBearerToken(String token) {
    throw new UnsupportedOperationException("not used here");
  }

  @Override
  public Future<Void> close() {
    return Future.succeededFuture();
  }
}
