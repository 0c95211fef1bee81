/** What a server decides for all its groups, behind {@link io.rafty.vertx.groups.GroupCoordinator}. Not API. */
package io.rafty.vertx.groups;
