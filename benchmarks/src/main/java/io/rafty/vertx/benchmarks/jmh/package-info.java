/** The benchmarks that JMH runs. */
package io.rafty.vertx.benchmarks.jmh;
