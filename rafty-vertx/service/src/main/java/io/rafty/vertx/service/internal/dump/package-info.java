/** Prints the snapshot of a service without the application's classes. Not part of the API. */
package io.rafty.vertx.service.internal.dump;
