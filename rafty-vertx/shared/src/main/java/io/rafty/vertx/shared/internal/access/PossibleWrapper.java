package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.ReplicatedMachine;
import java.util.function.Supplier;

/**
 * Supplies a state machine that does not say that it keeps shared data, but may wrap one that does. {@link StateAccess}
 * sends it no command until it has answered a query.
 */
public record PossibleWrapper(ReplicatedMachine machine) implements Supplier<ReplicatedMachine> {

  @Override
  public ReplicatedMachine get() {
    return machine;
  }
}
