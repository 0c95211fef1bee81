/** A store whose values can expire, with its state in RocksDB. The manual's page on state machines explains it. */
package io.rafty.vertx.examples.rocks;
