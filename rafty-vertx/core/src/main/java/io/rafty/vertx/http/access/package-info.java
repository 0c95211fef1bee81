/** The rule that no route is open beyond the loopback. Internal. */
package io.rafty.vertx.http.access;
