package io.rafty.vertx.examples.capabilities;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.testkit.TestCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The backfill that the manual shows. */
@Tag("full")
class BackfillExampleTest {

  static final class Old {

    record User(String email) { }

    record Db(Map<Long, User> users) { }

    static final Service<Db, Void> USERS = Service.create("users", Db.class)
      .command(Register.class, (db, register, step) -> {
        db.users().put(step.newId(), new User(register.email()));
        return null;
      });

    private Old() {
    }
  }

  record Register(String email) implements Command<Void> { }

  record Count(String domain) implements Query<Long> { }

  record Db(Map<Long, User> users) { }

  // tag::backfill[]
  record User(String email, @Since(1) Optional<String> domain) { }

  static final Index<Db, String, Long, User> BY_DOMAIN = Index.onOptional("domain", Db::users, User::domain);

  static final Service<Db, Void> USERS = Service.create("users", Db.class)
    .backfill(1, Db::users, (db, entry, step) -> {
      if (entry.getValue().domain().isEmpty()) {
        entry.setValue(withDomain(entry.getValue().email()));
      }
    })
    .command(Register.class, (db, register, step) -> {
      db.users().put(step.newId(), withDomain(register.email()));
      return null;
    })
    .index(BY_DOMAIN)
    .query(Count.class, (db, count, now) -> Service.isBackfilled(db.users(), 1)
      ? BY_DOMAIN.find(db, count.domain()).count()
      : db.users().values().stream().filter(user -> user.email().endsWith("@" + count.domain())).count());

  static User withDomain(String email) {
    return new User(email, Optional.of(email.substring(email.indexOf('@') + 1)));
  }
  // end::backfill[]

  @Test
  void theQueryIsRightBeforeAndAfterTheBackfill() {
    try (TestCluster cluster = TestCluster.create(3, server -> Old.USERS.newMachine())) {
      long registered = 0;
      for (String id : cluster.servers()) {
        USERS.on(cluster.node(id)).request(new Register(++registered + "@example.org")).await();
        cluster.upgrade(id, server -> USERS.newMachine());
        cluster.advance(Duration.ofSeconds(2));
        assertEquals(registered, USERS.on(cluster.node(id)).read(new Count("example.org")).await());
      }
      USERS.on(cluster.node("s1")).request(new Register("ann@example.org")).await();

      assertEquals(1, USERS.on(cluster.node("s1")).reachedVersion().await());
      assertEquals(4, USERS.on(cluster.node("s1")).read(new Count("example.org")).await());
      cluster.assertSameState();
    }
  }
}
