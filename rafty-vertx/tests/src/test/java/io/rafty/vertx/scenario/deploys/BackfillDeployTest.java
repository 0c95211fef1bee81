package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when a backfill begins in a cluster, and what the leader reports about it. */
@Simulated
class BackfillDeployTest {

  record User(String name, @Since(1) Optional<String> login) {
  }

  record Db(Map<Integer, User> users, List<Integer> log) {
  }

  record Fill() implements Command<Void> {
  }

  record Rename(int id, String name) implements Command<Void> {
  }

  record Ended() implements Query<Boolean> {
  }

  private static final int USERS = 1000;
  private static final Index<Db, String, Integer, User> BY_LOGIN =
    Index.onOptional("login", Db::users, User::login).unique();
  private static final Service<Db, Void> OLD = Service.create("users", Db.class)
    .command(Fill.class, (db, fill, step) -> {
      IntStream.range(0, USERS).forEach(id -> db.users.put(id, new User("user " + id, Optional.empty())));
      return null;
    })
    .command(Rename.class, (db, rename, step) -> {
      db.users.put(rename.id, new User(rename.name, db.users.get(rename.id).login));
      return null;
    });
  private static final Service<Db, Void> SAME_VERSION = OLD.index(BY_LOGIN)
    .backfill(1, Db::users, (db, entry, step) ->
      entry.setValue(new User(entry.getValue().name, Optional.of(entry.getValue().name))))
    .query(Ended.class, (db, ended, now) -> Service.isBackfilled(db.users, 1));
  private static final Service<Db, Void> NEW = SAME_VERSION.version(2);

  private final SimCluster cluster = SimCluster.of(7).unwrapped().machines(OLD::newMachine);

  private SimServer leader() {
    return cluster.leader().orElseThrow();
  }

  private void startOldCode() {
    cluster.start("a", "b", "c").run(5_000);
    cluster.await(OLD.on(leader().node()).request(new Fill()));
  }

  private void deploy(Service<?, ?> service, String... ids) {
    cluster.machines(service::newMachine);
    for (String id : ids) {
      cluster.server(id).kill();
      cluster.server(id).start();
      cluster.run(3_000);
    }
  }

  private Map<String, String> conditions() {
    return leader().node().conditions().stream().filter(condition -> condition.kind().startsWith("migrat"))
      .collect(Collectors.toMap(NodeCondition::kind, NodeCondition::detail));
  }

  private boolean hasEnded() {
    return cluster.await(NEW.on(leader().node()).read(new Ended()));
  }

  @Test
  void aBackfillWaitsForAllMembersEvenIfItsVersionWasReachedBefore() {
    startOldCode();
    assertEquals(1, cluster.await(OLD.on(leader().node()).reachedVersion()));
    deploy(NEW, "a", "b");
    cluster.await(leader().node().transferLeadership("a"));
    cluster.run(30_000);
    assertFalse(hasEnded());
    assertEquals(Map.of("migrating", "the backfill to version 1 is waiting, because not all members are known to run"
      + " the same code"), conditions());

    deploy(NEW, "c");
    cluster.run(10_000);
    assertTrue(hasEnded());
    assertEquals(Map.of(), conditions());
  }

  @Test
  @Tag("full")
  void aBackfillWithoutANewVersionWaitsForADeploymentThatCannotBeRolledBack() {
    startOldCode();
    deploy(SAME_VERSION, "a", "b", "c");
    cluster.run(10_000);
    assertFalse(hasEnded());
    assertEquals(Map.of("migration-failed", "the backfill to version 1 cannot begin, because version 1 was reached"
      + " without it, so a rollback could bring back handlers that do not write the new value: deploy this code with"
      + " Service.version(2)"), conditions());

    deploy(NEW, "a", "b", "c");
    cluster.run(10_000);
    assertTrue(hasEnded());
    assertEquals(Map.of(), conditions());
  }

  @Test
  void aNewClusterEndsTheBackfillAtOnce() {
    cluster.machines(SAME_VERSION::newMachine).start("a", "b", "c").run(5_000);
    assertTrue(hasEnded());
    assertEquals(Map.of(), conditions());
  }

  @Test
  @Tag("full")
  void aDuplicateKeyIsReportedUntilACommandRemovesIt() {
    startOldCode();
    cluster.await(OLD.on(leader().node()).request(new Rename(700, "user 3")));
    deploy(NEW, "a", "b", "c");
    cluster.run(10_000);
    assertEquals(Map.of("migration-failed", "a step of the backfill to version 1 has failed, and was rolled back (at"
      + " the entry 700: another entry has the same key in the unique index 'login'). Correct the data with a command,"
      + " or deploy a corrected backfill, which resumes at that step. The exception is in this server's log output"),
      conditions());

    cluster.await(NEW.on(leader().node()).request(new Rename(700, "another name")));
    cluster.run(11_000);
    assertTrue(hasEnded());
    assertEquals(Map.of(), conditions());
  }

  @Test
  void theStatusShowsTheProgressAndTheLocksOfALaterMigration() {
    startOldCode();
    cluster.await(OLD.on(leader().node()).request(new Rename(700, "user 3")));
    deploy(NEW.migration(2, Db::log, (db, line, step) -> { }), "a", "b", "c");
    cluster.run(10_000);
    cluster.await(NEW.on(leader().node()).request(new Rename(700, "another name")));
    cluster.runUntil("the backfill goes on", 11_000, () -> conditions().containsKey("migrating"));

    assertEquals(Map.of("migrating", "the backfill to version 1 is running (about 299 of 1000 entries left). The"
      + " migration to version 2 waits for the backfill, and requests for the collections of that migration are"
      + " rejected until both have ended"), conditions());
  }
}
