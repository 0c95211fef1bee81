/** The commands, queries and replies of shared data, and their bytes. Not API. */
package io.rafty.vertx.shared.internal.format;
