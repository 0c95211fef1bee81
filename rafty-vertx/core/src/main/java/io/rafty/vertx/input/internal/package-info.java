/** Finds mistakes in the names, folders and requests that people write; for all modules. Not for applications. */
package io.rafty.vertx.input.internal;
