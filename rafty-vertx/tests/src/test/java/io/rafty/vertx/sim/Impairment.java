package io.rafty.vertx.sim;

/** A condition in which a member keeps running, but works or communicates only in part. */
public enum Impairment {

  /** Each operation of its disks takes longer, by up to about an election timeout. */
  SLOW_DISK,
  /** Each message from it or to it takes longer, by up to two heartbeat intervals. */
  SLOW_LINKS,
  /** It has no contact with one other member, while both reach all others. */
  CUT_FROM_ONE,
  /** The link between it and one other member fails in one direction. */
  ONE_WAY_LINK,
  /** It reaches all other members, but none of them reaches it. */
  NO_INBOUND,
  /** All other members reach it, but it reaches none of them. */
  NO_OUTBOUND
}
