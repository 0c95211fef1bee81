package io.rafty.vertx.service;

/** Thrown if the cluster has reached a version of a service that is newer than this server's code. */
final class LaterVersionException extends IllegalStateException {

  /** True if the reached version is known to belong to a migration that has finished. */
  final boolean isOfFinishedMigration;

  LaterVersionException(Service<?, ?> service, int reached, boolean isOfFinishedMigration) {
    super("all members have reached version " + reached + " of '" + service.name() + "', but this server has version "
      + service.version() + ": upgrade this server");
    this.isOfFinishedMigration = isOfFinishedMigration;
  }
}
