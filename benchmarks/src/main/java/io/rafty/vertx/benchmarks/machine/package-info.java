/** The machine that measures: its limits, processes, folders and other load. */
package io.rafty.vertx.benchmarks.machine;
