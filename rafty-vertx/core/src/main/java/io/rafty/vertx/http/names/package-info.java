/** Looks host names up, and remembers where they have led. Internal. */
package io.rafty.vertx.http.names;
