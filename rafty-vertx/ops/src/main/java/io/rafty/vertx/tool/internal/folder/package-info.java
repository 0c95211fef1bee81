/**
 * The commands that check and migrate a data folder, and the helpers with which other commands access such a folder.
 * Not API.
 */
package io.rafty.vertx.tool.internal.folder;
