package io.rafty.vertx.examples.recipes;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.examples.recipes.BulkImport.Import;
import io.rafty.vertx.examples.recipes.BulkImport.ImportedLines;
import io.rafty.vertx.health.RaftMonitoring;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A process with the service of {@link BulkImport} and the default options. Its arguments are its version, id, port,
 * port for users, data folder and peers. Version 1 adds two indexes and a backfill.
 */
final class UsersServer {

  static final String HOST = "127.0.0.1";
  private static final int UPDATERS = 500;

  record Register(String email) implements Command<Long> { }

  record Rename(long id, String name) implements Command<Void> { }

  record EmailOf(long id) implements Query<Optional<String>> { }

  record CountDomain(String domain) implements Query<Long> { }

  record IsBackfilled() implements Query<Boolean> { }

  record CountUsers(boolean onlyFilled) implements Query<Long> { }

  record User(String email, String name, @Since(1) Optional<String> domain) {

    static User of(String email, String name, Step<?> step) {
      String domain = email.substring(email.indexOf('@') + 1);
      return new User(email, name, step.version() >= 1 ? Optional.of(domain) : Optional.empty());
    }
  }

  record Db(Map<Long, User> users, Map<String, Long> importedLines) { }

  private static final Index<Db, String, Long, User> BY_EMAIL = Index.on("email", Db::users, User::email).unique();
  private static final Index<Db, String, Long, User> BY_DOMAIN = Index.onOptional("domain", Db::users, User::domain);

  private UsersServer() {
  }

  private static Service<?, Void> version0() {
    return BulkImport.USERS
      .command(Register.class, (db, register, step) -> {
        long id = step.newId();
        db.users().put(id, new BulkImport.User(register.email(), "new"));
        return id;
      })
      .query(EmailOf.class,
        (db, find, now) -> Optional.ofNullable(db.users().get(find.id())).map(BulkImport.User::email));
  }

  static Service<?, Void> version1() {
    return Service.create("users", Db.class).index(BY_EMAIL).index(BY_DOMAIN)
      .backfill(1, Db::users, (db, entry, step) -> {
        if (entry.getValue().domain().isEmpty()) {
          entry.setValue(User.of(entry.getValue().email(), entry.getValue().name(), step));
        }
      })
      .command(Import.class, (db, batch, step) -> {
        if (db.importedLines().getOrDefault(batch.name(), 0L) == batch.firstLine()) {
          batch.users().forEach(user -> db.users().put(step.newId(), User.of(user.email(), user.name(), step)));
          db.importedLines().put(batch.name(), batch.firstLine() + batch.users().size());
        }
        return db.importedLines().get(batch.name());
      })
      .command(Register.class, (db, register, step) -> {
        long id = step.newId();
        db.users().put(id, User.of(register.email(), "new", step));
        return id;
      })
      .command(Rename.class, (db, rename, step) -> {
        db.users().put(rename.id(), User.of(db.users().get(rename.id()).email(), rename.name(), step));
        return null;
      })
      .query(ImportedLines.class, (db, lines, now) -> db.importedLines().getOrDefault(lines.name(), 0L))
      .query(EmailOf.class, (db, find, now) -> Optional.ofNullable(db.users().get(find.id())).map(User::email))
      .query(CountDomain.class, (db, count, now) -> BY_DOMAIN.find(db, count.domain()).count())
      .query(IsBackfilled.class, (db, query, now) -> Service.isBackfilled(db.users(), 1))
      .query(CountUsers.class, (db, count, now) -> !count.onlyFilled() ? db.users().size()
        : db.users().values().stream().filter(user -> user.domain().isPresent()).count());
  }

  public static void main(String[] args) {
    Vertx vertx = Vertx.vertx();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    Service<?, Void> service = args[0].equals("0") ? version0() : version1();
    RaftOptions options = new RaftOptions().setNodeId(args[1]).setHost(HOST).setPort(Integer.parseInt(args[2]))
      .setDataFolder(args[4]).setPeers(List.of(args[5].split(",")));
    Router web = Router.router(vertx);
    RaftVerticle raft = RaftVerticle.create(options, service.newMachine())
      .routes((operators, node) -> RaftMonitoring.mount(vertx, node, web, operators));
    vertx.deployVerticle(raft).await();
    mountRequests(web, service.on(raft.node()));
    mountMeasurements(web, raft.node());
    vertx.createHttpServer().requestHandler(web).listen(Integer.parseInt(args[3]), HOST).await();
  }

  private static void mountRequests(Router web, ServiceNode<Void> users) {
    web.post("/users/:email").handler(http -> users.serve(http, new Register(http.pathParam("email"))));
    web.get("/users/:n").handler(http -> users.serve(http, new EmailOf(number(http))));
    web.get("/domains/:name").handler(http -> users.serve(http, new CountDomain(http.pathParam("name"))));
    web.get("/backfilled").handler(http -> users.serve(http, new IsBackfilled()));
    web.get("/count").handler(http -> users.serve(http, new CountUsers(false)));
    web.get("/filled").handler(http -> users.serve(http, new CountUsers(true)));
    web.post("/import").handler(http -> new Thread(() -> {
      try {
        BulkImport.importFile(http.vertx(), users, "users", Path.of(http.queryParam("file").get(0)));
        http.end();
      } catch (Exception e) {
        http.fail(e);
      }
    }).start());
    web.post("/updates/:n").respond(http -> Future.all(IntStream.range(0, UPDATERS)
      .mapToObj(each -> rename(users, number(http) / UPDATERS, number(http))).toList()).map("done"));
  }

  /** Renames {@code count} random users, one after the other. */
  private static Future<Void> rename(ServiceNode<Void> users, long count, long highestId) {
    return count == 0 ? Future.succeededFuture()
      : users.request(new Rename(1 + ThreadLocalRandom.current().nextLong(highestId), "Renamed customer " + count))
        .compose(renamed -> rename(users, count - 1, highestId));
  }

  private static void mountMeasurements(Router web, RaftNode node) {
    web.get("/state").handler(http -> {
      NodeState state = node.state();
      http.json(JsonObject.of("leads", state.isLeader(), "term", state.term(), "voters",
        state.configuration().voters().size(), "conditions",
        node.conditions().stream().map(NodeCondition::kind).toList()));
    });
    web.get("/quota").respond(http -> Future.<Long>future(used -> node.measure(new RaftMeasurements() {
      @Override
      public void stateSize(long nodeBytes, long processBytes, long quotaBytes) {
        used.tryComplete(processBytes);
      }
    })));
    web.post("/snapshot").respond(http -> node.snapshot().compose(reader -> reader.close()).map("done"));
    web.get("/heap").handler(http -> {
      ManagementFactory.getMemoryMXBean().gc();
      http.json(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    });
  }

  private static long number(RoutingContext http) {
    return Long.parseLong(http.pathParam("n"));
  }
}
