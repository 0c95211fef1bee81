/** Detects mistakes in user-supplied names, folders and requests. Shared by all modules; not for applications. */
package io.rafty.vertx.input.internal;
