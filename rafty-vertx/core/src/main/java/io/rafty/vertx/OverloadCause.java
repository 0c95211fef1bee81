package io.rafty.vertx;

/**
 * The values of {@link RejectedException#overloadCause()}. Later releases may add values, so treat an unknown value as
 * a cause that backing off does not cure.
 */
public final class OverloadCause {

  /** There are too many requests. Retrying later and more slowly helps. */
  public static final String LOAD = "load";
  /** The state has reached its quota on a voter. Delete data, or give the servers a larger heap. */
  public static final String QUOTA = "quota";
  /** The cluster cannot remember another idempotency key until older keys expire. Retries of known keys still work. */
  public static final String KEYS = "keys";
  /** The request uses data that is being migrated. Retry when the migration has ended. */
  public static final String MIGRATION = "migration";
  /** The request needs a version that not all members run yet. Retry when the upgrade is finished. */
  public static final String UPGRADE = "upgrade";
  /** A consumer is behind, and its backlog of events is full. Fix the consumer, or skip its event. */
  public static final String CONSUMER = "consumer";
  /** Timers that must run before the command are late or postponed. */
  public static final String TIMERS = "timers";
  /** The request needs an index that the server is still building. Retry later, or on another server. */
  public static final String INDEX = "index";
  /** A requested snapshot could not be stored. */
  public static final String SNAPSHOT = "snapshot";
  /** Other requests kept changing the same key. */
  public static final String CONFLICT = "conflict";
  /** A handler takes a snapshot of another service of its node, while the node is taking its own snapshot. */
  public static final String OTHER_SERVICE = "other-service";
  /** A later command of the same node or client has gone ahead. A retry would take effect after that command. */
  public static final String OVERTAKEN = "overtaken";

  private OverloadCause() {
  }
}
