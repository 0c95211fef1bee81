/** The bytes of messages and frames, their versions, and their limits. Internal. */
package io.rafty.vertx.http.wire;
