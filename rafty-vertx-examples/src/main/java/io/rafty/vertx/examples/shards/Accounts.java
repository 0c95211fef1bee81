package io.rafty.vertx.examples.shards;

import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.examples.shards.Shards.Shard;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Accounts that are sharded by their email address, so that the unique index of one shard is enough. */
final class Accounts {

  record Account(String email) { }

  record State(Map<Long, Account> accounts) { }

  record Open(String email) implements Command<Long> { }

  record Get(long id) implements Query<Optional<Account>> { }

  private Accounts() {
  }

  // tag::accounts[]
  static Service<State, Void> service(Shard shard) {
    return Service.create("accounts", State.class)
      .index(Index.on("email", State::accounts, Account::email).unique())
      .command(Open.class, (state, open, step) -> {
        long id = shard.newId(step);
        state.accounts().put(id, new Account(open.email()));
        return id;
      })
      .query(Get.class, (state, get, now) -> Optional.ofNullable(state.accounts().get(get.id())));
  }

  static Future<Shards<Void>> start(Vertx vertx, RaftGroups groups) {
    return Shards.deploy(vertx, groups, "accounts", 4, Duration.ofMinutes(2), Accounts::service);
  }

  static Future<Long> open(Shards<Void> shards, String email) {
    return shards.ofKey(email).request(new Open(email));
  }

  static Future<Optional<Account>> get(Shards<Void> shards, long id) {
    return shards.ofId(id).read(new Get(id));
  }
  // end::accounts[]
}
