package io.rafty.vertx.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type, field or enum constant as new in a version of a {@link Service}. Until all members have reached that
 * version, upgraded servers behave like the old servers.
 *
 * <p>During that time, a command is rejected with the code {@link Service#UNKNOWN_COMMAND} if it is new, if it contains
 * a new subtype, a new constant or a non-empty new field, or if its handler puts a new subtype or constant into the
 * state.
 *
 * <p>A command is rejected with {@link io.rafty.vertx.OverloadCause#UPGRADE} if its handler stores a value in a new
 * field, emits or schedules anything new, or uses a new collection that a migration will fill. A new field may be
 * stored with the value that it has in older data: its empty value, or its default.
 *
 * <p>A rejected command changes nothing, and its idempotency key stays unused. A timer or a step of a migration waits
 * instead. Code inside {@code if (step.version() >= n)} is never rejected for version {@code n}.
 *
 * <h2>Changes of types</h2>
 *
 * <p>A server accepts a change after which every value stays as it is: a {@code Set} that becomes a {@code SortedSet},
 * a new name for a record outside a sealed interface, or another order of the fields of a record that is not a key. It
 * treats a wider type, and any other type of a field of an event, like a new field without this annotation: it reports
 * {@code schema-changed}, and hands its leadership to a healthy voter with the old code. If there is none, or that
 * keeps failing, the new code takes over.
 *
 * <p>It rejects all other changes of the state's types. That includes a key that loses a field, a new order of the
 * fields or constants by which keys are sorted, a Kotlin type that no longer allows null, and, even in an event, a
 * number that changes from or to {@code kotlin.time.Duration} or an unsigned type. The nullability of a Java field is
 * unknown, so a record can be rewritten as a data class. Defaults, Kotlin's types and migrations are checked when the
 * server has caught up, and before it leads.
 *
 * <h2>Kotlin's defaults</h2>
 *
 * <p>A default is evaluated whenever a record is read that predates its field, so the cluster records its value. A new
 * field is rejected if its default differs between two evaluations, or contains a collection of the state that is not
 * empty: give it a constant, empty default, and a backfill. If the default changes later, a server whose snapshot or
 * log predates the field rejects its code, and names the recorded value. A default that depends on other properties, or
 * cannot be evaluated, is not checked.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Since {

  /** The version, starting at 1. */
  int value();
}
