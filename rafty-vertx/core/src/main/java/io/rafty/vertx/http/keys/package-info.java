/** Reads and checks the files with the keys and certificates for TLS. Internal. */
package io.rafty.vertx.http.keys;
