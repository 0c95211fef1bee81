package io.rafty.vertx.kill;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients that send each command once, to random servers, and record the outcomes. */
final class Writers {

  private static final long PAUSE_AFTER_FAILURE_MILLIS = 50;

  private final Vertx vertx;
  private final Access access;
  private final List<ServerProcess> servers;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<String> rejected = new ConcurrentLinkedQueue<>();
  private final AtomicInteger answers = new AtomicInteger();
  private final AtomicInteger acknowledgements = new AtomicInteger();
  private final AtomicInteger unknown = new AtomicInteger();
  private final List<Future<Void>> clients = new ArrayList<>();
  private volatile boolean stopping;
  private volatile long pauseMillis;

  Writers(Vertx vertx, Access access, List<ServerProcess> servers) {
    this.vertx = vertx;
    this.access = access;
    this.servers = servers;
  }

  /** Each client pauses after an answer, so that servers on few cores can keep up. */
  void start(int count, long pauseMillis) {
    this.pauseMillis = pauseMillis;
    for (int i = 0; i < count; i++) {
      Promise<Void> done = Promise.promise();
      clients.add(done.future());
      Client client = new Client("client" + i, new SplittableRandom(i), done);
      vertx.runOnContext(begin -> client.next());
    }
  }

  /** Completes when every client has its last answer. */
  Future<Void> stop() {
    stopping = true;
    return Future.join(clients).mapEmpty();
  }

  /** Sends one command; true if it was acknowledged. */
  Future<Boolean> write(ServerProcess server, String command) {
    return access.command(server, command).transform(end -> {
      answers.incrementAndGet();
      if (end.succeeded() && end.result().status() == 200) {
        acknowledged.add(command);
        acknowledgements.incrementAndGet();
        return Future.succeededFuture(true);
      }
      if (end.succeeded() && end.result().status() == 503) {
        rejected.add(command);
      } else {
        unknown.incrementAndGet();
      }
      return Future.succeededFuture(false);
    });
  }

  /** How many requests have ended, with any outcome. */
  int answers() {
    return answers.get();
  }

  int acknowledgements() {
    return acknowledgements.get();
  }

  /** For the console. */
  String summary() {
    return acknowledged.size() + " writes acknowledged, " + rejected.size() + " rejected, " + unknown
      + " without an answer";
  }

  List<String> acknowledged() {
    return List.copyOf(acknowledged);
  }

  /** Commands that certainly were not applied, according to the servers. */
  List<String> rejected() {
    return List.copyOf(rejected);
  }

  private final class Client {

    private final String name;
    private final SplittableRandom random;
    private final Promise<Void> done;
    private int last;

    Client(String name, SplittableRandom random, Promise<Void> done) {
      this.name = name;
      this.random = random;
      this.done = done;
    }

    void next() {
      if (stopping) {
        done.complete();
        return;
      }
      ServerProcess server = servers.get(random.nextInt(servers.size()));
      write(server, name + "-" + ++last).onComplete(end -> {
        long pause = end.result() ? pauseMillis : PAUSE_AFTER_FAILURE_MILLIS;
        if (pause == 0) {
          next();
        } else {
          vertx.setTimer(pause, later -> next());
        }
      });
    }
  }
}
