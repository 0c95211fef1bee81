/** Coordinates the groups of a server. Start at {@link GroupCoordinator}. Not API. */
package io.rafty.vertx.internal.groups;
