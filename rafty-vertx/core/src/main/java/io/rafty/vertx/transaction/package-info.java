/** What a node and a service of {@code Service.create} know of each other. Not for applications. */
package io.rafty.vertx.transaction;
