package io.rafty.vertx.service.internal.loop;

import java.util.Optional;

/**
 * The result of a search for stored values, timers and events that this server's code cannot read.
 *
 * @param found    says what cannot be read, and what to do. Its cause is the application's exception
 * @param complete false if the time has run out, so that the search should be continued soon
 */
public record UnreadableData(Optional<RuntimeException> found, boolean complete) {
}
