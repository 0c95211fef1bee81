/** Keeps the machine code of the common path small. Internal. */
package io.rafty.vertx.outline;
