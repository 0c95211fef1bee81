/** The work behind {@code ChunkSource}: a folder as chunks, chunks as a folder, and checkpoints. Not API. */
package io.rafty.vertx.folders;
