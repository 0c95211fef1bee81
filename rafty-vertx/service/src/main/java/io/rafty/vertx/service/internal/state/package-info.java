/**
 * The state of {@code Service.create}: collections that record their writes, so that these can be undone, logged, and
 * hidden from a snapshot in progress. {@link StateStore} is the entry point.
 */
package io.rafty.vertx.service.internal.state;
