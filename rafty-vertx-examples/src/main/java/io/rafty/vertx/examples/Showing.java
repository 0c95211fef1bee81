package io.rafty.vertx.examples;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.page.ClusterPage;
import io.vertx.core.Vertx;
import io.vertx.ext.auth.authentication.AuthenticationProvider;
import io.vertx.ext.auth.authorization.PermissionBasedAuthorization;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BasicAuthHandler;

/** The cluster as a page in the browser, at {@code /cluster}. */
final class Showing {

  private Showing() {
  }

  /** For the node's router, which demands the same credentials for the buttons as for {@code /members}. */
  static void mount(Vertx vertx, Router router, RaftNode node) {
    ClusterPage.create(vertx, node).operators(context -> true).mount(router, "/cluster");
    Routes.page(router, "/").handler(context -> context.redirect("cluster/"));
  }

  /**
   * Users whom the provider knows may view the page, and those with permission {@code operate} may change the cluster.
   */
  static void mount(Vertx vertx, Router router, RaftNode node, AuthenticationProvider people) {
    // tag::protected[]
    router.route("/cluster/*").handler(BasicAuthHandler.create(people, "cluster"));
    ClusterPage.create(vertx, node)
      .operators(context -> PermissionBasedAuthorization.create("operate").match(context.user()))
      .mount(router, "/cluster");
    // end::protected[]
  }
}
