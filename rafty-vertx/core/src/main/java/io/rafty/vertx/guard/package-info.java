/** The one door to the application's code: codecs, state machines, chunks, listeners, logs and peers. Internal. */
package io.rafty.vertx.guard;
