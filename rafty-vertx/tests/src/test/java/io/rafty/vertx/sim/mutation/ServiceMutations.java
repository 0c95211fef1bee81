package io.rafty.vertx.sim.mutation;

import static io.rafty.vertx.sim.mutation.Mutation.edit;

import io.rafty.vertx.scenario.ServiceRun;
import java.util.List;

/** Planted bugs in alarms, and in the streams of changes. */
final class ServiceMutations {

  private ServiceMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A leader brings the time only once", "Alarms", "node/machine/Alarms",
        "underway = false;", "", ServiceRun.DEADLINES).by(ServiceRun::run),
      edit("The cluster time runs ahead with each command", "Alarms", "node/commands/Commands",
        "return clusterTime.of(clock, machine.time());", "return clusterTime.of(clock, machine.time() + 100);",
        ServiceRun.DEADLINES).by(ServiceRun::run),
      edit("A paused reader loses an event", "Changes", "node/changes/ChangeStream",
        "left - 1) == 0) {", "left - 1) == 0) { page.next(); after++;", ServiceRun.EVENTS).by(ServiceRun::run),
      edit("A server that is behind takes its reader for lost", "Changes", "node/changes/Feed",
        "group.ahead ? confirmed :", "group.ahead ? true :", ServiceRun.EVENTS).by(ServiceRun::run));
  }
}
