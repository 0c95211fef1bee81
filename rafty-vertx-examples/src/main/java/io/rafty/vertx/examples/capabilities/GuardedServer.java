package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.vertx.ext.web.handler.AuthenticationHandler;

/** A server that distinguishes users from operators. */
final class GuardedServer {

  private GuardedServer() {
  }

  static RaftVerticle create(RaftOptions options, StateMachine machine, AuthenticationHandler users,
                             AuthenticationHandler operators) {
    // tag::authenticate[]
    return RaftVerticle.create(options, machine).authenticate(context -> {
      // list what users may do, so that any other route needs an operator
      boolean forUsers = context.normalizedPath().matches("/(command|query|status)");
      (forUsers ? users : operators).handle(context);
    });
    // end::authenticate[]
  }
}
