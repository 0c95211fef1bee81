package io.rafty.vertx.benchmarks.load;

import io.rafty.vertx.benchmarks.machine.Neighbours;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/**
 * One of the measurements that follow each other in a cluster.
 *
 * @param name       of its results
 * @param lead       seconds of load before the measurement
 * @param seconds    of the measurement
 * @param neighbours busy processes beside it
 */
public record Step(String name, Work work, int lead, int seconds, int neighbours) {

  /** For a flood, this step with its rate, given the commands per second of a closed loop. Otherwise this step. */
  public Step forCapacity(double perSecond) {
    return work.isFlood()
      ? new Step(name, work.at((int) Math.ceil(work.timesCapacity() * perSecond)), lead, seconds, neighbours) : this;
  }

  /**
   * Makes the load on the calling thread.
   *
   * @param servers the ids of the servers' processes; empty if the servers run in this one
   */
  public Sample measure(Request request, List<Long> servers) throws IOException, InterruptedException {
    Neighbours busy = Neighbours.start(neighbours);
    try (busy) {
      OptionalLong term = request.term();
      Sample sample = work.isFlood() ? Flood.run(request, work.rate(), seconds)
        : new Flow(request, work, servers).run(1_000L * lead, 1_000L * seconds);
      return term.isEmpty() ? sample : sample.with(Metric.ELECTIONS, request.term().orElseThrow() - term.getAsLong());
    }
  }

  public JsonObject toJson() {
    return JsonObject.of("name", name, "kind", work.kind().name(), "payload", work.payload(), "outstanding",
      work.outstanding(), "rate", work.rate(), "timesCapacity", work.timesCapacity(), "lead", lead, "seconds", seconds,
      "neighbours", neighbours);
  }

  public static Step of(JsonObject json) {
    Work work = new Work(Work.Kind.valueOf(json.getString("kind")), json.getInteger("payload"),
      json.getInteger("outstanding"), json.getInteger("rate"), json.getInteger("timesCapacity"));
    return new Step(json.getString("name"), work, json.getInteger("lead"), json.getInteger("seconds"),
      json.getInteger("neighbours"));
  }
}
