package io.rafty.vertx.internal.transport.security;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.vertx.ext.web.Router;

/**
 * Decides whether routes may be served where strangers can reach them. This is checked once, when a server starts.
 * {@code SecretGate} then demands the credential of each request.
 */
public final class AccessRule {

  private static final String CHECKED = "io.rafty.vertx.access.checked";

  private AccessRule() {
  }

  /** True if the routes for servers would accept anybody, although the option {@code insecure} is not set. */
  public static boolean exposesServers(SecurityOptions options) {
    return !hasSecretOrWaiver(options) && !demandsCertificatesOfServers(options);
  }

  /**
   * The same for the routes of clients. Without a credential of their own, clients need that of the servers. The
   * servers' certificates do not protect a separate client port.
   *
   * @param authenticates true if a login is in front of these routes
   */
  public static boolean exposesClients(SecurityOptions options, boolean authenticates) {
    return !authenticates && !hasTokensOfClients(options) && !options.isRequireClientCertificates()
      && !hasSecretOrWaiver(options) && !sharesCertificatesOfServers(options);
  }

  /** True if clients have a secret of their own, or the tokens of roles. */
  public static boolean hasTokensOfClients(SecurityOptions options) {
    return !options.getClientSecretPath().isEmpty() || !options.getRolesPath().isEmpty();
  }

  private static boolean hasSecretOrWaiver(SecurityOptions options) {
    return !options.getSecretPath().isEmpty() || options.isInsecure();
  }

  public static boolean demandsCertificatesOfServers(SecurityOptions options) {
    return options.isTls() && options.isRequireCertificates();
  }

  /** True if clients use the port of the servers, which demands certificates. */
  public static boolean sharesCertificatesOfServers(SecurityOptions options) {
    return demandsCertificatesOfServers(options) && !options.isClientPortOwn();
  }

  /** Returns the failure for routes that would be open at a place, such as a port. */
  public static OpenAccessException refusal(RaftOptions options, String place) {
    return new OpenAccessException(options.getNodeId(), place);
  }

  /** Marks a router of the library, whose host has applied this rule. */
  public static Router markChecked(Router router) {
    return router.putMetadata(CHECKED, true);
  }

  /**
   * Applies this rule to routes that are being mounted. The interface behind an application's router is unknown, so it
   * never counts as the loopback.
   *
   * @param exposed whether those routes would accept anybody
   */
  public static void check(Router router, RaftOptions options, boolean exposed) {
    if (exposed && router.getMetadata(CHECKED) == null) {
      throw refusal(options, "its routes on the application's HTTP server");
    }
  }
}
