/** Coordinates the groups of a server. Start at {@link io.rafty.vertx.groups.GroupCoordinator}. Not API. */
package io.rafty.vertx.groups;
