package io.rafty.vertx.http;

import io.rafty.vertx.ReplicatedMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Function;

/** Reads with the consistency that the parameters of a request demand. */
final class ReadLevel {

  private ReadLevel() {
  }

  /**
   * The function that sends a query to the state machine.
   *
   * @throws MalformedMessageException if the consistency is unknown, or {@code maxAge} is missing or not valid
   */
  static Function<Buffer, Future<Buffer>> of(HttpServerRequest request, ReplicatedMachine machine) {
    String consistency = request.getParam("consistency", "linearizable");
    boolean waits = !request.getParam("wait", "").equals("false");
    return switch (consistency) {
      case "linearizable" -> query -> waits ? machine.read(query) : atOnce(machine, query, 0);
      case "local" -> machine::readLocal;
      case "stale" -> {
        long maxAge = age(request.getParam("maxAge", ""));
        yield query -> waits ? machine.readStale(query, maxAge) : atOnce(machine, query, maxAge);
      }
      default -> throw new MalformedMessageException("parameter 'consistency' is '" + consistency
        + "'; allowed: linearizable, stale, local");
    };
  }

  private static long age(String text) {
    if (!text.matches("[0-9]{1,12}")) {
      throw new MalformedMessageException("parameter 'maxAge' is '" + text
        + "'; consistency=stale needs it, in milliseconds");
    }
    return Long.parseLong(text);
  }

  private static Future<Buffer> atOnce(ReplicatedMachine machine, Buffer query, long maxAge) {
    return machine.node().endpoint().read(machine.name(), query, maxAge);
  }
}
