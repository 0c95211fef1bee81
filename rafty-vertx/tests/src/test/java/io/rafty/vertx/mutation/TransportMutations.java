package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.mutation.Mutation.edits;
import static io.rafty.vertx.scenario.faults.ExtremeRun.SAME_OUTCOME;
import static io.rafty.vertx.scenario.faults.ExtremeRun.STEADY_LEADER;

import io.rafty.vertx.mutation.MutatedSources.Edit;
import io.rafty.vertx.scenario.faults.ExtremeRun;
import io.rafty.vertx.sim.SimRun;
import java.util.List;

/** Planted bugs of the production transport. Random runs find them; no bug has a scripted scenario. */
final class TransportMutations {

  private static final String SOURCE = "The transport";

  private static final Trial OVER_HTTP = (seed, plant) -> new SimRun(SimRun.overHttp(seed), plant).run();

  private TransportMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("An idle leader's exchange ends between two heartbeats", SOURCE, "transport/link/PeerLimits",
        " * Math.max(1, options.getIdleSlowdown())", "", STEADY_LEADER).by(ExtremeRun::run),
      edits("An exchange was silent while it owed nothing", SOURCE, List.of(
        new Edit("transport/link/ReconnectingStream", "exchange.isUnused() ? limits.unusedTimeout()", "false ? 0"),
        new Edit("transport/link/ReconnectingStream", "return limits.unusedTimeout() - ",
          "return limits.answerTimeout() - ")),
        STEADY_LEADER).by(ExtremeRun::run),
      edit("An exchange is late while it owes nothing", SOURCE, "transport/link/ReconnectingStream",
        " && !exchange.isUnused()", "", STEADY_LEADER).by(ExtremeRun::run),
      edit("A result is no larger than an append", SOURCE, "transport/wire/WireLimits",
        "return Math.max(message, HeapShare.AMPLE_BYTES + SLACK);", "return message;", SAME_OUTCOME)
          .by(ExtremeRun::run),
      edit("Nothing is written after a full queue has drained", SOURCE, "transport/exchange/ServerExchange",
        "response.drainHandler(drained -> scheduleFlush());", "response.drainHandler(drained -> over = true);",
        SAME_OUTCOME).by(ExtremeRun::run),
      edit("A request that was written counts as not sent", SOURCE, "transport/exchange/ClientExchange",
        "if (id <= lastWritten) {", "if (false) {", "exactly once", "linearizability").by(OVER_HTTP),
      edit("An exchange is not opened again", SOURCE, "transport/link/ReconnectingStream", "use(next);", "", "liveness")
        .by(OVER_HTTP));
  }
}
