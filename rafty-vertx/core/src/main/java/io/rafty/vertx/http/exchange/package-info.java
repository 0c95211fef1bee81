/**
 * Both ends of an exchange, an HTTP request that streams frames in both directions, and their memory limits. Internal.
 */
package io.rafty.vertx.http.exchange;
