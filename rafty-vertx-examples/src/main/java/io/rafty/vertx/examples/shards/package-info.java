/** One service on several groups. */
package io.rafty.vertx.examples.shards;
