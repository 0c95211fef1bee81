/** Helpers that depend on no other package: they guard calls to application code, and pass work between threads. */
package io.rafty.vertx.internal.util;
