/** The segments and the hard state of a log: their formats, and their recovery after a crash. Not API. */
package io.rafty.vertx.internal.storage.segments;
