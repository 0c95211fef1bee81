/**
 * Converts data folders and backups of release af37554; {@link LegacyDataMigration} is
 * the entry. Not API.
 *
 * <p>The classes named {@code Old...} read the formats of that release, and decide as it did. They share no code with
 * today's log, so that they stay right when that changes. What they read is written through the ordinary log and
 * snapshot store.
 */
package io.rafty.vertx.tool.internal.migration;
