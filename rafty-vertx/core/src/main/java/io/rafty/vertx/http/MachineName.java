package io.rafty.vertx.http;

import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StateMachines;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;

/** The header {@value #HEADER}: the name of the state machine that a command or query is for, if it has a name. */
public final class MachineName {

  /** The name of the header. */
  public static final String HEADER = "X-Raft-Machine";

  private MachineName() {
  }

  /** The state machine that the request is for. */
  static ReplicatedMachine of(RoutingContext context, RaftNode node) {
    return node.machine(Objects.requireNonNullElse(context.request().getHeader(HEADER), StateMachines.UNNAMED));
  }
}
