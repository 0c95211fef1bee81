package io.rafty.vertx.internal.transport.security;

/** A server does not start, because strangers could use its routes without a credential. */
public final class OpenAccessException extends IllegalArgumentException {

  private final String place;

  OpenAccessException(String serverId, String place) {
    super("server '" + serverId + "' has no secret, so anyone who can reach " + place + " could read its state and send"
      + " commands. Create one secret with 'openssl rand -hex 32 > secret', copy that file to all servers, and name it"
      + " in option 'security.secretPath' or RAFTY_SERVER_SECRET_FILE. If the cluster already runs without a secret,"
      + " also set option 'security.insecure' or RAFTY_INSECURE to true, until all servers and clients have the"
      + " secret");
    this.place = place;
  }

  /** Where the routes would be open, such as {@code 0.0.0.0:8081}. */
  public String place() {
    return place;
  }
}
