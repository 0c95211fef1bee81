/**
 * Finds replicas whose state differs. Each server has a {@link io.rafty.vertx.divergence.CommandOutcomeChecksum}, and
 * shows the others a {@link io.rafty.vertx.divergence.StateFingerprint} of it; a
 * {@link io.rafty.vertx.divergence.ReplicaComparison} of these names the servers that differ. Internal.
 */
package io.rafty.vertx.divergence;
