/** The records of the journal that groups share, and the entries that only it has. Not API. */
package io.rafty.vertx.internal.storage.journal;
