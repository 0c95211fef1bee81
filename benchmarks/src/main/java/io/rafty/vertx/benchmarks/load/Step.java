package io.rafty.vertx.benchmarks.load;

import io.rafty.vertx.benchmarks.machine.Neighbours;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;

/**
 * One of the measurements that follow each other in a cluster.
 *
 * @param name       of its results
 * @param lead       seconds of load before the measurement
 * @param seconds    of the measurement
 * @param neighbours busy processes beside it
 */
public record Step(String name, Work work, int lead, int seconds, int neighbours) {

  public Step beside(int busy) {
    return new Step(name, work, lead, seconds, busy);
  }

  /**
   * Makes the load on the calling thread.
   *
   * @param servers the ids of the servers' processes; empty if the servers run in this one
   */
  public Sample measure(Request request, List<Long> servers) throws IOException, InterruptedException {
    Neighbours busy = Neighbours.start(neighbours);
    try (busy) {
      return new Flow(request, work, servers).run(1_000L * lead, 1_000L * seconds);
    }
  }

  public JsonObject toJson() {
    return JsonObject.of("name", name, "kind", work.kind().name(), "payload", work.payload(), "outstanding",
      work.outstanding(), "rate", work.rate(), "lead", lead, "seconds", seconds, "neighbours", neighbours);
  }

  public static Step of(JsonObject json) {
    Work work = new Work(Work.Kind.valueOf(json.getString("kind")), json.getInteger("payload"),
      json.getInteger("outstanding"), json.getInteger("rate"));
    return new Step(json.getString("name"), work, json.getInteger("lead"), json.getInteger("seconds"),
      json.getInteger("neighbours"));
  }
}
