/** Closed and open loops of requests, and what they measure. */
package io.rafty.vertx.benchmarks.load;
