/** The locks, permits and elections that an application holds or waits for. Not API. */
package io.rafty.vertx.shared.internal.locks;
