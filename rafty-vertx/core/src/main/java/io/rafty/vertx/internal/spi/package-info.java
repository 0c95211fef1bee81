/**
 * The interfaces that only the library's own state machines and peers implement, such as that of a state machine whose
 * handlers run on the leader.
 */
package io.rafty.vertx.internal.spi;
