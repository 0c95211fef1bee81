package io.rafty.vertx.service.internal.state;

/** A handler or query needs an index that this server is still building, or that is far behind its map. */
public final class IndexNotReadyException extends RuntimeException {

  IndexNotReadyException(String index) {
    super("this server is still building the index '" + index + "'", null, false, false);
  }
}
