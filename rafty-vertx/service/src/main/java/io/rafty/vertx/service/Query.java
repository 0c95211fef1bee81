package io.rafty.vertx.service;

/**
 * A record that reads the state of a {@link Service}. None of its fields may be null.
 *
 * @param <A> the type of its result
 */
public interface Query<A> {
}
