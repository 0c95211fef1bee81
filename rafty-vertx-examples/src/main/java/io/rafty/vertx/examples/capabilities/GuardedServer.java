package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.http.Authentication;
import io.vertx.ext.web.handler.AuthenticationHandler;
import java.util.Set;

/** A server that distinguishes users from operators. */
final class GuardedServer {

  private GuardedServer() {
  }

  static RaftVerticle create(RaftOptions options, StateMachine machine, AuthenticationHandler staff,
                             Set<String> admins) {
    // tag::authenticate[]
    return RaftVerticle.create(options, machine)
      .authenticate(Authentication.login(staff,
        http -> http.user().get("sub") instanceof String id && admins.contains(id)));
    // end::authenticate[]
  }
}
