package io.rafty.vertx.http;

import static io.rafty.vertx.http.RouteLimits.any;

import io.rafty.vertx.http.RouteCall.Conduct;
import io.rafty.vertx.http.RouteCall.Handling;
import io.rafty.vertx.http.RouteKind.Machine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Draws the attempts of one seed. The draws never depend on responses, so a seed always sends the same requests. */
final class RouteWorkload {

  /** These lie on both sides of the thresholds for uncounted, small, throttled, large and measured messages. */
  private static final List<Integer> SIZES = List.of(0, 0, 0, 100, 900, 1100, 1100, 1800, 6000, 6000, 20_000, 20_000);
  private static final List<Integer> RARE_SIZES = List.of(70_000, 140_000, 300_000);
  /** The routes of the library come twice, because the service has so many. */
  private static final List<RouteKind> KINDS = Stream.concat(Stream.of(RouteKind.values()),
    Stream.of(RouteKind.KV_PUT, RouteKind.KV_DELETE, RouteKind.KV_GET, RouteKind.COMMAND)).toList();
  private static final List<Conduct> CONDUCTS = List.of(Conduct.PLAIN, Conduct.PLAIN, Conduct.PLAIN, Conduct.CHUNKED,
    Conduct.MULTIPLEXED, Conduct.MULTIPLEXED, Conduct.SLOW_READER, Conduct.SLOW_READER, Conduct.SLOW_READER);
  private static final int RECENT_ATTEMPTS = 60;

  /** The index of an attempt is its number. */
  final List<RouteAttempt> attempts = new CopyOnWriteArrayList<>();

  private final RandomGenerator random;
  private final Map<String, List<RouteAttempt>> writesBySubject = new HashMap<>();

  RouteWorkload(RandomGenerator random) {
    this.random = random;
  }

  RouteAttempt next(List<RouteCluster.Server> servers) {
    List<RouteCall> repeatable = recent(call -> !call.kind().isRead());
    boolean isRetry = !repeatable.isEmpty() && random.nextInt(4) == 0;
    RouteCall call = isRetry ? any(random, repeatable) : newCall();
    Conduct conduct = call.kind().usesClient() ? Conduct.PLAIN : call.kind().hasBody() && random.nextInt(6) == 0
      ? any(random, List.of(Conduct.SLOW_SENDER, Conduct.SLOW_SENDER, Conduct.ABORTS)) : any(random, CONDUCTS);
    RouteAttempt attempt = new RouteAttempt(attempts.size(), call, any(random, servers), conduct, isRetry, floor(call));
    attempts.add(attempt);
    if (!call.kind().isRead()) {
      writesBySubject.computeIfAbsent(subject(call), first -> new ArrayList<>()).add(attempt);
    }
    return attempt;
  }

  private static String subject(RouteCall call) {
    return call.kind().machine == Machine.KV ? call.path() : call.id();
  }

  private long floor(RouteCall call) {
    return writesBySubject.getOrDefault(subject(call), List.of()).stream().filter(RouteAttempt::hasSucceeded)
      .mapToLong(write -> call.kind().machine == Machine.KV ? write.version : 1).max().orElse(0);
  }

  private List<RouteCall> recent(Predicate<RouteCall> filter) {
    return attempts.stream().skip(Math.max(0, attempts.size() - RECENT_ATTEMPTS)).map(attempt -> attempt.call)
      .filter(filter).toList();
  }

  private RouteCall newCall() {
    RouteKind kind = any(random, KINDS);
    List<RouteCall> writes = recent(call -> call.kind().machine == kind.machine && !call.kind().isRead());
    String id = kind.isRead() && !writes.isEmpty() ? any(random, writes).id() : "c" + attempts.size();
    List<RouteCall> deletable = writes.stream().filter(put -> put.path().equals("/kv/of-" + put.id())
      && writesBySubject.get(put.path()).stream().allMatch(write -> write.call.equals(put))).toList();
    if (kind == RouteKind.KV_DELETE) {
      // the store counts a deletion by its key, so no two calls delete the same key
      id = "of-" + (deletable.isEmpty() ? id : any(random, deletable).id());
    }
    String path = switch (kind) {
      case KV_DELETE -> "/kv/" + id;
      case KV_PUT -> random.nextInt(3) == 0 ? "/kv/of-" + id : "/kv/shared" + random.nextInt(2);
      case KV_GET -> "/kv/shared" + random.nextInt(2);
      case COMMAND, CLIENT_COMMAND -> "/command";
      case QUERY, CLIENT_QUERY -> "/query";
      default -> "/" + kind;
    };
    Handling handling = kind.isRead() || kind.machine == Machine.KV || random.nextInt(8) > 0 ? Handling.APPLY
      : kind.machine == Machine.SERVICE && random.nextBoolean() ? Handling.THROW : Handling.REFUSE;
    return new RouteCall(id, kind, any(random, kind.methods), path, headers(kind, id, writes),
      kind.hasBody() ? size() : 0, size(), handling);
  }

  private Map<String, String> headers(RouteKind kind, String id, List<RouteCall> writes) {
    Map<String, String> headers = new HashMap<>();
    if (kind.takesKey() && random.nextBoolean()) {
      List<String> used = writes.stream().map(RouteCall::key).filter(key -> !key.isEmpty()).toList();
      headers.put(IdempotencyKey.HEADER, used.isEmpty() || random.nextInt(8) > 0 ? "key-" + id : any(random, used));
    }
    if (kind == RouteKind.KV_PUT && random.nextInt(6) == 0) {
      headers.put("If-None-Match", "*");
    } else if (kind.machine == Machine.KV && !kind.isRead() && headers.isEmpty() && random.nextBoolean()) {
      // for this condition, the route reads and writes until no other request has come between
      headers.put("If-Match", "*");
    }
    return Map.copyOf(headers);
  }

  private int size() {
    return any(random, random.nextInt(12) == 0 ? RARE_SIZES : SIZES);
  }
}
