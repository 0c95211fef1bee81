/** The commands that check and migrate a data folder, and what others need to know of one. Not API. */
package io.rafty.vertx.tool.folder;
