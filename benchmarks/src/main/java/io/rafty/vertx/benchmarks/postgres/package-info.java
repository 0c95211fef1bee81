/** PostgreSQL with one synchronous standby, as a peer for the transfers among accounts. */
package io.rafty.vertx.benchmarks.postgres;
