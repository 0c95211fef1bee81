/** Reads and restores the file of a backup, for the command line and the test kit. Not part of the API. */
package io.rafty.vertx.backup;
