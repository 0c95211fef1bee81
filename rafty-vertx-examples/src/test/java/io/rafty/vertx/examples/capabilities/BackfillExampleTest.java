package io.rafty.vertx.examples.capabilities;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.testkit.StateMachineCheck;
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
      })
      .command(ChangeEmail.class, (db, change, step) ->
        db.users().replace(change.id(), new User(change.email())) != null);

    private Old() {
    }
  }

  record Register(String email) implements Command<Void> { }

  record ChangeEmail(long id, String email) implements Command<Boolean> { }

  record Count(String domain) implements Query<Long> { }

  record Db(Map<Long, User> users) { }

  // tag::backfill[]
  record User(String email, @Since(1) Optional<String> domain) { }

  static final Index<Db, String, Long, User> BY_DOMAIN = Index.onOptional("domain", Db::users, User::domain);

  static final Service<Db, Void> USERS = Service.create("users", Db.class)
    .backfill(1, Db::users, (db, entry, step) -> {
      if (entry.getValue().domain().isEmpty()) {
        entry.setValue(user(entry.getValue().email(), step));
      }
    })
    .command(Register.class, (db, register, step) -> {
      db.users().put(step.newId(), user(register.email(), step));
      return null;
    })
    .command(ChangeEmail.class, (db, change, step) ->
      db.users().replace(change.id(), user(change.email(), step)) != null)
    .index(BY_DOMAIN)
    .query(Count.class, (db, count, now) -> Service.isBackfilled(db.users(), 1)
      ? BY_DOMAIN.find(db, count.domain()).count()
      : db.users().values().stream().filter(user -> user.email().endsWith("@" + count.domain())).count());

  static User user(String email, Step<?> step) {
    String domain = email.substring(email.indexOf('@') + 1);
    return new User(email, step.version() >= 1 ? Optional.of(domain) : Optional.empty());
  }
  // end::backfill[]

  @Test
  void noCommandIsRejectedDuringTheDeployment() {
    StateMachineCheck.create(server -> Old.USERS.newMachine()).upgradeTo(server -> USERS.newMachine())
      .commands(USERS.commands(), random -> new Register("user@" + random.nextInt(5) + ".example.org"))
      .commands(USERS.commands(), random -> new ChangeEmail(random.nextInt(20), "moved@example.org"))
      .seeds(2).run();
  }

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
