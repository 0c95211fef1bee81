/**
 * HTTP requests that stream, and their memory limits: both ends of an exchange, which has frames in both directions,
 * and server-sent events.
 */
package io.rafty.vertx.internal.transport.exchange;
