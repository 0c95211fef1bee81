/** The command that makes a new cluster of a survivor, when the majority is lost. Not API. */
package io.rafty.vertx.tool.recovery;
