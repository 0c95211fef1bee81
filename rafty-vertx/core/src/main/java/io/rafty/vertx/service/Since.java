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
 * <p>During that time, a command is rejected with the code {@link Service#UNKNOWN_COMMAND} if it is new, or contains a
 * new subtype, a new constant, or a non-empty new field. New fields are omitted from events, scheduled commands and
 * snapshots. Events and scheduled commands that use a new type or constant are dropped.
 *
 * <p>With {@link Service#create}, a command is also rejected if it moves data into a new collection, or reads a new
 * collection that a migration will fill. A timer that does so waits for the version.
 *
 * <p>A new field of the state is reset to empty when the version is reached, whatever was stored in it before.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Since {

  /** The version, starting at 1. */
  int value();
}
