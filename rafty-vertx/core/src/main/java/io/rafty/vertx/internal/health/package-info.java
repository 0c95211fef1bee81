/**
 * The questions that members ask each other, and the report that a member gives to operators and to other members. Only
 * this package names the keys of a report.
 *
 * <p>It also finds replicas whose state differs. Each server keeps a {@link CommandOutcomeChecksum}, and sends the
 * other servers a {@link StateFingerprint} of it. A {@link ReplicaComparison} of these fingerprints names the servers
 * that differ.
 */
package io.rafty.vertx.internal.health;
