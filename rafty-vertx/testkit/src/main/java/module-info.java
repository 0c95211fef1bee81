/** Tests an application's state machine in a simulated cluster. */
module io.rafty.vertx.testkit {
  requires transitive io.rafty.vertx;
  requires static org.jspecify;

  exports io.rafty.vertx.testkit;
}
