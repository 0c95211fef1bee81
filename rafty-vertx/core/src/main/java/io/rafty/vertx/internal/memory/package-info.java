/** Divides the heap among buffers, states, answers and events, and measures its use. Internal. */
package io.rafty.vertx.internal.memory;
