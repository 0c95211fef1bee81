package io.rafty.vertx.service;

/**
 * A record that changes the state of a {@link Service}. It is stored under the simple name of its class, and with the
 * names of its fields. Only an {@code Optional} or new field may be missing, and none may be null. Its constructor may
 * check them: the leader then refuses a wrong command.
 *
 * @param <R> the type of its result; {@code Void} for none
 */
public interface Command<R> {
}
