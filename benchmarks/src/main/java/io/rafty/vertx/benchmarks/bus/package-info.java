/** Clustered Vert.x in many processes: what faults do to messages, and what a cluster manager costs. */
package io.rafty.vertx.benchmarks.bus;
