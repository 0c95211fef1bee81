/**
 * Reads the files, arguments and variables that people write. Harmless variations, such as surrounding spaces, are
 * normalized. Other mistakes are rejected with a message that gives the cause.
 */
package io.rafty.vertx.input;
