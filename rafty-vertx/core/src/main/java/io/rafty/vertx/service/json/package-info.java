/** Canonical JSON for records, on Jackson's parser. Declared types alone choose classes, never the text. */
package io.rafty.vertx.service.json;
