package io.rafty.vertx.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks what is new in a version of a {@link Service}. Until all members have that version, each server does what the
 * old ones do. It refuses a new command with the code {@link Service#UNKNOWN_COMMAND}, and likewise one with a new
 * subtype or constant in it, or with a new field that is not empty. It leaves a new field out of events, scheduled
 * commands and snapshots, and neither emits nor schedules what has a new kind or constant. A new field of the state
 * begins empty when the version is reached, whatever was put into it before.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Since {

  /** The version, from 1 on. */
  int value();
}
