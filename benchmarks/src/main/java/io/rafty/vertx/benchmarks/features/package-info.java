/** The loads with which the command {@code ratios} measures the features of the library. */
package io.rafty.vertx.benchmarks.features;
