/**
 * Finds replicas whose state differs. Each server keeps a {@link io.rafty.vertx.divergence.CommandOutcomeChecksum}, and
 * sends the other servers a {@link io.rafty.vertx.divergence.StateFingerprint} of it. A
 * {@link io.rafty.vertx.divergence.ReplicaComparison} of these fingerprints names the servers that differ. This package
 * is internal.
 */
package io.rafty.vertx.divergence;
