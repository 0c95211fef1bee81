/**
 * Log entries in memory: see {@link EncodedEntryList}. They keep their wire layout, so a leader
 * encodes a command once, and a follower writes and applies it directly from the received bytes.
 */
package io.rafty.vertx.internal.storage.entries;
