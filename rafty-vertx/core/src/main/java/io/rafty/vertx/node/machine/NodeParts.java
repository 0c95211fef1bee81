package io.rafty.vertx.node.machine;

import io.rafty.vertx.conditions.HealthConditions;
import io.rafty.vertx.memory.HeapUsage;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.commands.CommandRouter;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.node.events.Instrumentation;
import io.rafty.vertx.node.limits.StateQuota;
import io.rafty.vertx.protocol.RaftCore;

/** The parts of a running node that a {@link StateMachineParticipant} may use. */
public record NodeParts(NodeContext context, RaftCore core, CommandRouter commands, StateQuota quota, HeapUsage heap,
                        HealthConditions conditions, Instrumentation instrumentation, Inspection inspection) {
}
