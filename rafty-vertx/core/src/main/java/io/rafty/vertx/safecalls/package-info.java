/** Guards all calls to application code: codecs, state machines, chunks, listeners, logs and peers. Internal. */
package io.rafty.vertx.safecalls;
