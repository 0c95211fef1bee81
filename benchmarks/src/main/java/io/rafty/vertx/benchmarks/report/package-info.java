/** Kept results, the goals, and the tables and plots that show both. */
package io.rafty.vertx.benchmarks.report;
