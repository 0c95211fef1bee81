/** The command that creates a new cluster from a surviving server after the majority is lost. Not API. */
package io.rafty.vertx.tool.internal.recovery;
