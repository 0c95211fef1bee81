package io.rafty.vertx.examples.cluster;

import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;

/** Start this several times: the processes on one machine form a cluster without any configuration. */
public final class ClusteredApplication {

  /** Ends the process with 1 if it cannot join or start, so that a supervisor tries again. */
  public static void main(String[] args) {
    System.getProperties().putIfAbsent("java.util.logging.SimpleFormatter.format", "%1$tT %4$s %5$s%6$s%n");
    try {
      // tag::start[]
      Vertx vertx = Vertx.builder().buildClustered().await();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().timeout(20, TimeUnit.SECONDS).await()));
      vertx.deployVerticle(new Greeter()).await();
      vertx.deployVerticle(new Frontend()).await();
      // end::start[]
    } catch (Exception e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private ClusteredApplication() {
  }
}
