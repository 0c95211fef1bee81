package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.answer;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import java.time.Duration;
import java.util.List;

/**
 * A small service with ids, events and a timer. Released data contains the names of these types and fields, so do not
 * rename them.
 */
final class Tickets {

  /** Both lists show a command that was applied twice. */
  record Office(List<Long> sold, List<String> released) { }

  record Sold(long id) { }

  record Sell() implements Command<Long> { }

  record Hold(String seat) implements Command<Void> { }

  record Release(String seat) implements Command<Void> { }

  record Ping() implements Command<Void> { }

  record Read() implements Query<Office> { }

  static final String TIMER_BUG = "a bug in the timer's handler";
  static final Service<Office, Sold> SERVICE = service(false);
  static final Service<Office, Sold> WITH_FAILING_TIMERS = service(true);

  private Tickets() {
  }

  private static Service<Office, Sold> service(boolean timersFail) {
    return Service.create("tickets", Office.class, Sold.class)
      .command(Sell.class, (office, _, step) -> {
        long id = step.newId();
        office.sold.add(id);
        step.emit(new Sold(id));
        return id;
      })
      .command(Hold.class, (_, hold, step) -> {
        step.schedule("seat " + hold.seat, Duration.ofMillis(1), new Release(hold.seat));
        return null;
      })
      .command(Release.class, (office, release, _) -> {
        if (timersFail) {
          throw new IllegalStateException(TIMER_BUG);
        }
        office.released.add(release.seat);
        return null;
      })
      .command(Ping.class, (_, _, _) -> null)
      .query(Read.class, (office, _, _) -> office);
  }

  static RaftVerticle verticle(RaftOptions options) {
    return RaftVerticle.create(options, SERVICE.newMachine());
  }

  static ServiceNode<Sold> at(StoredCluster cluster, int server) {
    return SERVICE.on(cluster.node(server, ""));
  }

  static Office read(StoredCluster cluster, int server) {
    return answer(() -> at(cluster, server).read(new Read()));
  }
}
