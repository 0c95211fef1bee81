/**
 * Reads the files, arguments and variables that people write: they mean what their clean form means, or are refused
 * with the cause.
 */
package io.rafty.vertx.input;
