/** The one count of a majority, for all modules. Not for applications. */
package io.rafty.vertx.quorum;
