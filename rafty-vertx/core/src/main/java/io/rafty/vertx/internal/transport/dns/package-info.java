/** Resolves host names, and caches their addresses. Internal. */
package io.rafty.vertx.internal.transport.dns;
