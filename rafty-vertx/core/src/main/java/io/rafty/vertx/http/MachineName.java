package io.rafty.vertx.http;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.spi.MachineDirectory;
import io.rafty.vertx.internal.transport.security.DeclaredHandler;
import io.rafty.vertx.internal.util.Failures;
import io.vertx.ext.web.RoutingContext;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;

/** The headers that select the state machine of a command or query. Without them, it is the one without a name. */
public final class MachineName {

  /** The header with the name of the state machine. */
  public static final String HEADER = "X-Raft-Machine";

  /**
   * The header with the URL-encoded name of a service. The request reaches only a state machine that runs this service.
   * Without {@value #HEADER}, that may be a named one, so a proxy or a route that grants access by that header must
   * remove this one. Behind a custom handler in {@code authenticate}, only {@value #HEADER} selects a state machine.
   */
  public static final String SERVICE_HEADER = "X-Raft-Service";

  private MachineName() {
  }

  /**
   * The state machine that the request is for.
   *
   * @throws RejectedException if the request names a service, and this server finds no single state machine for it
   */
  static ReplicatedMachine of(RoutingContext context, RaftNode node) {
    ReplicatedMachine selected =
      node.machine(Objects.requireNonNullElse(context.request().getHeader(HEADER), StateMachines.UNNAMED));
    String service = context.request().getHeader(SERVICE_HEADER);
    if (service == null) {
      return selected;
    }
    Optional<ReplicatedMachine> found;
    try {
      found = MachineDirectory.find(selected,
        new MachineDirectory.Application(URLDecoder.decode(service, StandardCharsets.UTF_8), true));
    } catch (IllegalArgumentException e) {
      if (!MachineDirectory.isOnWitness(selected)) {
        // clients retry NO_SUCH_MACHINE until their timeout
        throw new RejectedException(Reason.MALFORMED, SERVICE_HEADER + ": " + Failures.message(e));
      }
      found = Optional.empty();
    }
    if (found.isEmpty() && MachineDirectory.isOnWitness(selected)) {
      throw new RejectedException(Reason.NOT_LEADER, "this server is a witness, and does not know which state machine"
        + " runs the service: ask another server");
    }
    ReplicatedMachine chosen = found.orElse(selected);
    if (!chosen.name().equals(selected.name()) && DeclaredHandler.isPastCustom(context)) {
      throw new RejectedException(Reason.MALFORMED, "the service does not run in the unnamed state machine, and this"
        + " server may have checked your rights only for that one: select machine(\"" + chosen.name() + "\")");
    }
    return chosen;
  }
}
