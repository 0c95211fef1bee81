/** The key-value example and etcd as processes, and their clients. */
package io.rafty.vertx.benchmarks.servers;
