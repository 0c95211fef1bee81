/** The commands that back a cluster up, and restore it. Not API. */
package io.rafty.vertx.tool.internal.backup;
