package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.events.Instrumentation;
import io.rafty.vertx.internal.node.limits.StateQuota;
import io.rafty.vertx.internal.protocol.RaftCore;

/** The parts of a running node that a {@link StateMachineParticipant} may use. */
public record NodeParts(NodeContext context, RaftCore core, CommandRouter commands, StateQuota quota, HeapUsage heap,
                        HealthConditions conditions, Instrumentation instrumentation, Inspection inspection) {
}
