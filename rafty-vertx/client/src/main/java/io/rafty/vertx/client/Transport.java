package io.rafty.vertx.client;

import io.vertx.core.Future;
import io.vertx.core.net.ClientSSLOptions;
import java.util.function.Consumer;

/** Sends requests to servers. Used on the thread of the client only. */
interface Transport {

  /** A request in progress. */
  interface Attempt {

    /** Cancels the attempt. Its result is no longer reported. */
    void cancel();
  }

  /**
   * Sends a request to a server, as soon as a connection is free. Calls back on the thread of the client.
   *
   * @param sending called right before any part of the request is sent, and whenever a part of its answer arrives
   * @param then    called later with the result, once
   */
  Attempt send(Server server, ClientRequest message, Runnable sending, Consumer<AttemptResult> then);

  /** Uses these keys and certificates for new connections. If they cannot be used, fails and keeps the old ones. */
  Future<Void> updateSSLOptions(ClientSSLOptions tls);

  /** Sends this token from now on. */
  void updateBearerToken(String token);

  /** Closes all connections. */
  Future<Void> close();
}
