/** A store whose values can expire, with its state in RocksDB. See "Keep the state in a database" in the manual. */
package io.rafty.vertx.examples.rocks;
