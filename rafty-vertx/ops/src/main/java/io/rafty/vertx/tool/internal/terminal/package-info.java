/** What all commands of the program share: output, progress, failures and exit codes. Not API. */
package io.rafty.vertx.tool.internal.terminal;
