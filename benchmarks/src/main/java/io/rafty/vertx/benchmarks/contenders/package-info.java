/** The libraries that are compared, each with the settings at which it is fastest. */
package io.rafty.vertx.benchmarks.contenders;
