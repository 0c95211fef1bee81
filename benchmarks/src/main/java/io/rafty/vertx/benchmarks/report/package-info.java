/** Kept results, and the tables and plots that show them. */
package io.rafty.vertx.benchmarks.report;
