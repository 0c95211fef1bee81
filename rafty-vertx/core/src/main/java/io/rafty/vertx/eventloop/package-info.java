/** How the library's threads hand work to each other. Internal. */
package io.rafty.vertx.eventloop;
