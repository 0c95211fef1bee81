/**
 * Canonical JSON for records, built on Jackson's parser. Classes are chosen only from the declared types, so the input
 * can never name an arbitrary class.
 */
package io.rafty.vertx.service.internal.json;
