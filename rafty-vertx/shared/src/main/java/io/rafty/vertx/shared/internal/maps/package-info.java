/** The maps, watches and counters that an application holds. Not API. */
package io.rafty.vertx.shared.internal.maps;
