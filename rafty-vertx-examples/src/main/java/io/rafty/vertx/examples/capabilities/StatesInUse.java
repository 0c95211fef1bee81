package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Counter;

/** Several state machines in one log: that of the application, a key-value store, and shared data. */
final class StatesInUse {

  private static final int MAX_VALUE_BYTES = 1 << 20;

  private StatesInUse() {
  }

  static RaftVerticle verticle(Vertx vertx, RaftOptions options, StateMachine orders) {
    // tag::states[]
    return RaftVerticle.create(options, orders)
      .machine("settings", KeyValueStateMachine.create())
      .machine("locks", SharedStateMachine.create())
      .routes((router, node) -> {
        KvRoutes.mount(router, node.machine("settings"), MAX_VALUE_BYTES);
        RaftSharedData shared = RaftSharedData.create(vertx, node.machine("locks"));
        router.post("/visits").handler(context -> shared.getCounter("visits").compose(Counter::incrementAndGet)
          .onSuccess(visits -> Bodies.answerText(context, "visit " + visits)).onFailure(context::fail));
      });
    // end::states[]
  }
}
