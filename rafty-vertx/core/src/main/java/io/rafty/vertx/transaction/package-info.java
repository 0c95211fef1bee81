/** The interface between a node and a state machine whose handlers run on the leader. Not API. */
package io.rafty.vertx.transaction;
