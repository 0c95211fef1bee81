/** What a server decides for all its groups, behind {@link io.rafty.vertx.groups.Roster}. Not API. */
package io.rafty.vertx.groups;
