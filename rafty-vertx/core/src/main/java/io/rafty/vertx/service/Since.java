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
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Since {

  /** The version, starting at 1. */
  int value();
}
