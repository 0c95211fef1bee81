package io.rafty.vertx.service;

/**
 * A record that changes the state of a {@link Service}. It is stored under the simple name of its class, and with the
 * names of its fields. No field may be null, and only {@code Optional} or {@linkplain Since new} fields may be missing.
 * The constructor may validate the fields: the leader then rejects an invalid command.
 *
 * @param <R> the type of its result; {@code Void} for none
 */
public interface Command<R> {
}
