package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.http.RouteCall.Conduct;
import io.rafty.vertx.http.RouteCall.Handling;
import io.rafty.vertx.http.RouteKind.Machine;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Compares what the callers were told with how often each command was applied. The rules are those of the manual's
 * pages on errors, limits and web services.
 */
final class RouteOutcomes {

  /** More than a command or a response needs besides its payload or padding. */
  private static final int OVERHEAD_BYTES = 1000;

  private final RouteLimits limits;
  private final List<RouteAttempt> attempts;
  private final Map<String, Integer> counts;
  /** The attempts of each command. */
  private final Map<String, List<RouteAttempt>> byId;
  private final Map<String, List<RouteCall>> byKey;

  RouteOutcomes(RouteLimits limits, List<RouteAttempt> attempts, Map<String, Integer> counts) {
    this.limits = limits;
    this.attempts = attempts;
    this.counts = counts;
    this.byId = attempts.stream().filter(attempt -> !attempt.call.kind().isRead())
      .collect(Collectors.groupingBy(attempt -> attempt.call.id()));
    this.byKey = attempts.stream().map(attempt -> attempt.call).filter(call -> !call.key().isEmpty()).distinct()
      .collect(Collectors.groupingBy(RouteCall::key));
  }

  void check() {
    byId.values().forEach(this::checkCount);
    byKey.values().forEach(calls -> assertTrue(calls.stream().mapToInt(call -> count(call.id())).sum() <= 1,
      () -> "one idempotency key has let two commands through: " + calls));
    for (RouteAttempt attempt : attempts) {
      assertTrue(hasCause(attempt), () -> "nothing justifies the status of" + attempt);
      if (attempt.call.kind() == RouteKind.KV_GET) {
        checkValue(attempt);
      } else if (attempt.hasSucceeded()) {
        checkResult(attempt);
      }
    }
  }

  private int count(String id) {
    return counts.getOrDefault(id, 0);
  }

  private void checkCount(List<RouteAttempt> ofCommand) {
    RouteCall call = ofCommand.get(0).call;
    int count = count(call.id());
    long cap = call.handling() != Handling.APPLY ? 0 : call.key().isEmpty() ? Long.MAX_VALUE : 1;
    long successes = ofCommand.stream().filter(RouteAttempt::hasSucceeded).count();
    assertTrue(count <= Math.min(cap, ofCommand.stream().filter(RouteOutcomes::mayBeApplied).count()),
      () -> "a command was applied " + count + " times, although its callers were told otherwise: " + ofCommand);
    assertTrue(count >= (call.key().isEmpty() ? successes : Math.min(1, successes)),
      () -> "a command was applied " + count + " times, although it has succeeded more often: " + ofCommand);
  }

  private static boolean mayBeApplied(RouteAttempt attempt) {
    boolean lacksBody = attempt.conduct == Conduct.ABORTS && attempt.call.kind() != RouteKind.COMMAND_THEN_BODY;
    return !lacksBody && (attempt.hasSucceeded() || attempt.status == 504 || attempt.status == RouteAttempt.NO_STATUS);
  }

  /** A stall of the machine can cause an election or a timeout at any time, so 503 and 504 need no injected fault. */
  private boolean hasCause(RouteAttempt attempt) {
    RouteCall call = attempt.call;
    RouteKind kind = call.kind();
    return switch (attempt.status) {
      case RouteAttempt.NO_STATUS, 503 -> true;
      case 200 -> !List.of(RouteKind.SERVE_VOID, RouteKind.KV_PUT, RouteKind.KV_DELETE).contains(kind);
      case 201 -> kind == RouteKind.KV_PUT && !call.headers().containsKey("If-Match");
      case 204 -> List.of(RouteKind.SERVE_VOID, RouteKind.KV_PUT, RouteKind.KV_DELETE).contains(kind)
        && !call.headers().containsKey("If-None-Match");
      case 404 -> kind == RouteKind.KV_GET || kind == RouteKind.KV_DELETE;
      case 412 -> call.headers().keySet().stream().anyMatch(header -> header.startsWith("If-"));
      case 413 -> call.bodyBytes() + OVERHEAD_BYTES > limits.commandBytes();
      case 422 -> call.handling() == Handling.REFUSE || byKey.getOrDefault(call.key(), List.of()).size() > 1
        || (kind.isRead() && call.resultBytes() + OVERHEAD_BYTES > limits.answerBytes());
      case 500 -> kind.machine == Machine.SERVICE && !kind.isRead()
        && (call.handling() == Handling.THROW || call.resultBytes() + OVERHEAD_BYTES > limits.commandBytes());
      // the routes of a service treat only a GET as a read
      case 504 -> !kind.isRead() || (kind.machine == Machine.SERVICE && !call.method().equals(HttpMethod.GET));
      default -> false;
    };
  }

  private static Optional<JsonObject> json(RouteAttempt attempt) {
    return attempt.body.filter(body -> attempt.status == 200 && !attempt.call.method().equals(HttpMethod.HEAD))
      .map(Buffer::toJsonObject);
  }

  /** The result belongs to the call, is whole, and is neither stale nor from a command that was not applied. */
  private void checkResult(RouteAttempt attempt) {
    RouteCall call = attempt.call;
    json(attempt).ifPresent(receipt -> {
      int count = receipt.getInteger("count");
      long least = call.kind().isRead() ? attempt.floor : 1;
      assertTrue(receipt.getString("id").equals(call.id()) && receipt.getInteger("received") == call.bodyBytes()
        && receipt.getString("padding").length() == call.resultBytes() && least <= count && count <= count(call.id()),
        () -> "the result is wrong, with a count from " + least + " to " + count(call.id()) + ":" + attempt);
    });
  }

  /** The value is that of a put which was applied, and is at least as new as each put that was acknowledged. */
  private void checkValue(RouteAttempt attempt) {
    assertTrue((attempt.status != 200 && attempt.status != 404) || attempt.version >= attempt.floor,
      () -> "version " + attempt.version + " was read after version " + attempt.floor + ":" + attempt);
    json(attempt).map(value -> byId.get(value.getString("id"))).ifPresent(puts -> {
      RouteCall put = puts.get(0).call;
      assertTrue(put.path().equals(attempt.call.path()) && count(put.id()) > 0
        && attempt.body.equals(Optional.of(put.command().toJson())), () -> "no put has stored the value of" + attempt);
    });
  }
}
