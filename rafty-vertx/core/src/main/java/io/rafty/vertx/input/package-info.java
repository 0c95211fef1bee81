/**
 * Reads what people write, for all modules: it means what its clean form means, or is refused with its cause.
 * Applications can use {@link io.rafty.vertx.input.WrittenJson} for their own files.
 */
package io.rafty.vertx.input;
