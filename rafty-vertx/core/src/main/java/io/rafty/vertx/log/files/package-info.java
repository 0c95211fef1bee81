/** What a folder needs of the operating system: its lock, permissions, names and descriptors. Not API. */
package io.rafty.vertx.log.files;
