package io.rafty.vertx.service;

/**
 * A record that changes the state of a {@link Service}. It is stored under the simple name of its class, and with the
 * names of its fields. None of them may be null. Its constructor may check them: the leader then refuses a wrong one.
 *
 * @param <R> the type of its result; {@code Void} for none
 */
public interface Command<R> {
}
