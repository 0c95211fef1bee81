package io.rafty.vertx.benchmarks.failover;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.machine.Child;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A process with one server of a cluster, until it is killed. It reports when the server campaigns, when it leads, and
 * when it has answered a command as the leader; the times are those of the machine's monotonic clock, which all
 * processes share. rafty-vertx reports its changes at once; the other contenders are polled every millisecond.
 */
final class ServerProcess {

  private static final long POLL_MILLIS = 1;
  private static final long REPEAT_MILLIS = 50;
  private static final int PAYLOAD = 100;

  private final Contender.Server server;
  private boolean campaigned;
  private boolean led;
  private boolean asked;
  private boolean complete;
  private long term;

  private ServerProcess(Contender.Server server) {
    this.server = server;
  }

  /** Takes the contender, the number of the server, and the setup. */
  public static void main(String[] args) {
    Child.run(() -> run(args[0], Integer.parseInt(args[1]), Setup.of(new JsonObject(args[2]))));
  }

  private static void run(String contender, int number, Setup setup) throws Exception {
    Baseline.checkLoaded(contender);
    ServerProcess process = new ServerProcess(Contender.named(contender).start(number, setup));
    process.say("started");
    boolean told = process.server.onChange(process::look);
    CountDownLatch never = new CountDownLatch(1);
    while (!never.await(told ? REPEAT_MILLIS : POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      process.server.run(process::look);
    }
  }

  /** Always runs on one thread: that of this process, or that on which the server reports its changes. */
  private void look() {
    boolean campaigns = server.campaigns();
    long now = server.term();
    if (campaigns && (!campaigned || now != term)) {
      say("campaigns");
    }
    campaigned = campaigns;
    term = now;
    boolean leads = server.leads();
    if (leads && !led) {
      say("leads");
      asked = false;
    }
    led = leads;
    if (leads && !asked) {
      ask();
    }
    if (server.complete() != complete) {
      complete = !complete;
      say(complete ? "whole" : "missing");
    }
  }

  private void ask() {
    asked = true;
    server.writes(new byte[PAYLOAD]).make(new Answer() {
      @Override
      public void answered() {
        say("answered");
      }

      @Override
      public void failed(Throwable cause) {
        server.run(() -> asked = false);
      }
    });
  }

  private void say(String event) {
    Child.say(new JsonObject().put("event", event).put("nanos", System.nanoTime()).put("term", server.term()));
  }
}
