/**
 * Raft consensus for Vert.x applications. Start with these types:
 *
 * <ul>
 *   <li>{@link io.rafty.vertx.RaftVerticle} runs a server, which {@link io.rafty.vertx.RaftOptions} configure.
 *   <li>{@code io.rafty.vertx.service.Service} declares replicated state as Java records and collections. Most
 *       applications need nothing else. To replicate commands as bytes, implement {@link io.rafty.vertx.StateMachine}.
 *   <li>{@link io.rafty.vertx.RaftNode} sends commands and queries, and changes the members.
 *   <li>{@link io.rafty.vertx.RejectedException} and {@link io.rafty.vertx.UnknownOutcomeException} tell whether a
 *       failed command may still take effect.
 *   <li>{@link io.rafty.vertx.RaftGroups} runs many independent clusters in one process.
 * </ul>
 *
 * <p>Comments on stored data name a release by its commit. The releases are, oldest first: af37554, 2da5714d, 590f2758,
 * fdcaaf62, 4a9f3a35, 080440d2, c534df7c, f0f00534 and 21e07575.
 */
package io.rafty.vertx;
