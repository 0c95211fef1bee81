package io.rafty.vertx.shared.internal.format;

/**
 * Names a claim: a place in the queue of a semaphore, from the request until the release.
 *
 * @param lease  the lease under which the claim is made
 * @param ticket tells the claims of a lease apart: each has a larger ticket than those before
 * @param name   the name of the semaphore
 */
public record ClaimId(long lease, long ticket, String name) {
}
