/** The interfaces that only the library's own state machines, logs and peers implement. Internal. */
package io.rafty.vertx.builtin;
