/**
 * Raft consensus for Vert.x applications.
 *
 * <p>The classes whose names end in {@code Converter} are internal. They stay public for compatibility, but
 * applications should not use them.
 */
package io.rafty.vertx;
