/** The connection to another server: which way a request takes, and when an exchange is dead. Internal. */
package io.rafty.vertx.http.link;
