package io.rafty.vertx.mutation;

import io.rafty.vertx.scenario.overload.LoadRuns;
import io.rafty.vertx.scenario.overload.PausedLeases;
import io.rafty.vertx.scenario.overload.SlowVotes;
import io.rafty.vertx.sim.invariant.SteadyLeader;
import java.util.List;

/** Planted bugs that show only when work takes time. {@code BusyServersTest} plays the runs without them. */
final class LoadMutations {

  private static final String LOAD = "Overload";

  private LoadMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      Mutation.edit("A flood of requests keeps the event loop from the network", LOAD, "node/LoopBudget",
        "return !spent && !turnOver;", "return true;", SteadyLeader.NAME)
        .by(LoadRuns::floodOfReads),
      blames("A server counts its own lateness against others", "protocol/raft/Lateness",
        "return Math.min(millis, limit());", "return 0;").by(LoadRuns::commonStarvation),
      blames("A late leader blames its followers", "protocol/raft/Quiescence",
        "replica.waitedSince(Math.max(idleFrom, expectedFrom))", "replica.now() - Math.max(idleFrom, expectedFrom)"),
      blames("A follower does not check whether it is late", "protocol/RaftCore",
        "electionTimer.nextLatenessCheck(previous)", "Long.MAX_VALUE"),
      Mutation.edit("A late vote is dropped", LOAD, "node/peers/Peers", "-> requestVote(vote);",
        "-> call(() -> peerCache.at(vote.address(), env.now()).requestVote(vote.message()),"
          + " response -> core.answered(env.now(), vote, response), () -> { });", "liveness").by(SlowVotes::run),
      Mutation.edit("Each failed election is as short as the first", LOAD, "protocol/raft/ElectionTimer",
        "Math.max(0, elections - 1)", "0", "liveness").by(SlowVotes::run),
      Mutation.edit("Only the candidate waits longer after a failed election", LOAD, "protocol/RaftCore",
        "        electionTimer.voted();", "        electionTimer.renew();", "liveness").by(SlowVotes::run),
      Mutation.edit("A lease is prolonged by the lateness of its leader", "Dissertation 6.4.1", "protocol/raft/Lease",
        "replica.now() - sentAt", "replica.waitedSince(sentAt)", "linearizability", "deposed leaders")
        .by(PausedLeases::run));
  }

  private static Mutation blames(String name, String file, String text, String instead) {
    return Mutation.edit(name, LOAD, file, text, instead, SteadyLeader.NAME).by(LoadRuns::commonPauses);
  }
}
