/** Checks the files of a data folder without changing them. Internal. */
package io.rafty.vertx.internal.storage.verify;
