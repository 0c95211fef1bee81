/**
 * Implements the folder methods of {@code ChunkSource}: converting a folder to chunks and back, and managing
 * checkpoints. This package is not part of the API.
 */
package io.rafty.vertx.internal.storage.folders;
