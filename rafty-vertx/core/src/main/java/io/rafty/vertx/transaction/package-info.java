/** The interface between a node and a service of {@code Service.create}. Not API. */
package io.rafty.vertx.transaction;
