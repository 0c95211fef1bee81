package io.rafty.vertx.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks what is new in a version of a {@link Service}. Until all members have that version, each server does what the
 * old ones do: it refuses a new command with the code {@link Service#UNKNOWN_COMMAND}, and likewise one with a new
 * subtype or constant in it; it reads a new field of a command as missing; it leaves a new field out of an event; and
 * it neither emits a new kind of event nor schedules a new kind of command.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Since {

  /** The version, from 1 on. */
  int value();
}
