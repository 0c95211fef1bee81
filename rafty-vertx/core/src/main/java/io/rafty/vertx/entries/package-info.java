/**
 * Entries in memory, behind {@link io.rafty.vertx.entries.Entries}. They keep the layout that they have in a message,
 * so a leader encodes a command once, and a follower writes and applies it from the bytes that it has received.
 */
package io.rafty.vertx.entries;
