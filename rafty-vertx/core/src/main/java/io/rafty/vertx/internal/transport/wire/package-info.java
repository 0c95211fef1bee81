/** The wire format of messages and frames, with its versions and limits. Internal. */
package io.rafty.vertx.internal.transport.wire;
