/** The commands that ask running servers, and their client. Not API. */
package io.rafty.vertx.tool.internal.remote;
