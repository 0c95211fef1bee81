package io.rafty.vertx.cluster;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.SharedDataException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A clustered process with default options, for {@link SharedLimitsTrial}. Its arguments are its port and its peers. It
 * reads a command from each line of its input, and prints the answer as JSON after {@link #ANSWER}.
 */
public final class CrowdedNode {

  static final String ANSWER = "answer ";

  private final Vertx vertx;
  private final Context context;
  private final String name;
  private final List<FencedLock> held = new ArrayList<>();

  private CrowdedNode(Vertx vertx, String name) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.name = name;
  }

  public static void main(String[] arguments) throws IOException {
    RaftClusterOptions options = new RaftClusterOptions().setHost("127.0.0.1").setPort(Integer.parseInt(arguments[0]))
      .setPeers(List.of(arguments[1].split(","))).setExpectedNodes(2);
    CrowdedNode node = new CrowdedNode(Vertx.builder().withClusterManager(RaftClusterManager.create(options))
      .buildClustered().await(), arguments[0]);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      int[] numbers = Stream.of(words).skip(1).mapToInt(Integer::parseInt).toArray();
      node.context.runOnContext(begin -> Future.succeededFuture().compose(begun -> node.run(words[0], numbers))
        .otherwise(failure -> JsonObject.of("failed", failure.toString()))
        .onSuccess(answer -> System.out.println(ANSWER + answer.encode())));
    }
    System.exit(0);
  }

  /**
   * Runs a command. For most commands, the first number is the number of calls, and the second is how many calls are
   * open at once.
   */
  private Future<JsonObject> run(String command, int[] numbers) {
    return switch (command) {
      case "put" -> many(numbers, i -> map().compose(map ->
        map.put(name + "k".repeat(numbers[2]) + i, new byte[numbers[3]], numbers[4])));
      case "get" -> many(numbers, i -> map().compose(map -> map.get(name + i)));
      case "same" -> many(numbers, i -> map().compose(map -> map.get(name + 0)));
      case "absent" -> many(numbers, i -> map().compose(map -> map.putIfAbsent(name + 0, new byte[1])));
      case "entries" -> many(numbers, i -> map().compose(AsyncMap::entries));
      case "clear" -> many(numbers, i -> map().compose(AsyncMap::clear));
      case "count" -> many(numbers, i -> vertx.sharedData().getCounter(name + i).compose(Counter::incrementAndGet));
      case "queue" -> many(numbers, i -> vertx.sharedData().getLock("hot").onSuccess(lock -> lock.release()));
      case "lock" -> many(numbers, i -> vertx.sharedData().getLock(name + "-" + i).onSuccess(lock -> lock.release()));
      case "hold" -> many(numbers, i -> vertx.sharedData().getLock(name + "+" + i)
        .onSuccess(lock -> held.add((FencedLock) lock)));
      case "held" -> Future.succeededFuture(JsonObject.of("ok", held.stream().filter(FencedLock::isHeld).count()));
      case "size" -> map().compose(AsyncMap::size).map(size -> JsonObject.of("ok", size));
      case "heap" -> vertx.timer(1 + numbers[0]).compose(later -> vertx.executeBlocking(() -> {
        System.gc();
        return JsonObject.of("ok", (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory()) >> 20);
      }));
      default -> Future.failedFuture("there is no command " + command);
    };
  }

  private Future<AsyncMap<String, byte[]>> map() {
    return vertx.sharedData().getAsyncMap("map");
  }

  /** Makes the calls, and counts their outcomes. An outcome is "ok", or the reason of a failure. */
  private Future<JsonObject> many(int[] numbers, IntFunction<Future<?>> call) {
    Calls calls = new Calls(numbers[0], call);
    IntStream.range(0, numbers[1]).forEach(lane -> calls.next());
    return calls.done.future();
  }

  private static String outcome(Throwable failure) {
    if (failure instanceof SharedDataException typed) {
      return typed.reason().name();
    }
    if (failure instanceof RejectedException typed) {
      return typed.reason().name();
    }
    return failure instanceof IllegalArgumentException ? "TOO_LARGE" : failure.toString();
  }

  private final class Calls {

    private final int count;
    private final IntFunction<Future<?>> call;
    private final JsonObject outcomes = new JsonObject();
    private final Promise<JsonObject> done = Promise.promise();
    private int begun;
    private int ended;

    private Calls(int count, IntFunction<Future<?>> call) {
      this.count = count;
      this.call = call;
    }

    private void next() {
      if (begun < count) {
        call.apply(begun++).onComplete(end -> {
          String outcome = end.succeeded() ? "ok" : outcome(end.cause());
          outcomes.put(outcome, outcomes.getInteger(outcome, 0) + 1);
          if (++ended == count) {
            done.complete(outcomes);
          }
          context.runOnContext(later -> next());
        });
      }
    }
  }
}
