/** Periodic jobs, which are built on a lock and a map entry with a time to live. Not API. */
package io.rafty.vertx.shared.internal.jobs;
