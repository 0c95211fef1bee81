/**
 * Finds replicas whose state differs. Each server has a {@link io.rafty.vertx.divergence.RunningChecksum}, and shows
 * the others a {@link io.rafty.vertx.divergence.Fingerprint} of it; a {@link io.rafty.vertx.divergence.Comparison} of
 * these names the servers that differ. Internal.
 */
package io.rafty.vertx.divergence;
