package io.rafty.vertx.examples.roles;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.vertx.core.json.JsonObject;
import java.util.Map;

/** A server with the application's state machine, a key-value store, and four roles. */
final class ServerWithRoles {

  private static final int MAX_VALUE_BYTES = 64 << 10;

  private ServerWithRoles() {
  }

  /** Creates the server. The configuration {@code digests} has the digest of each caller's token. */
  static RaftVerticle create(RaftOptions options, StateMachine machine, JsonObject digests) {
    // tag::roles[]
    Roles roles = new Roles(Map.of(
      digests.getString("admin"), Role.operator(),
      digests.getString("shop"), Role.writer("", ""), // the node's path, and the state machine's name
      digests.getString("reports"), Role.reader("", ""),
      digests.getString("team"), Role.keys("", "team/", Role.READ_WRITE)));
    return RaftVerticle.create(options, machine).authenticate(roles)
      .machine("settings", KeyValueStateMachine.create())
      .routes((router, node) -> KvRoutes.mount(router, node.machine("settings"), MAX_VALUE_BYTES));
    // end::roles[]
  }
}
