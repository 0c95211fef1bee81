/** Raft consensus for Vert.x applications. */
package io.rafty.vertx;
