package io.rafty.vertx.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the fields that a class has lost, so that their values in old commands and snapshots are discarded. Any other
 * unknown field there is refused. Remove a field only when no running version uses it, and raise the {@link
 * Service#version(int)} with that.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Removed {

  /** The names of the fields. */
  String[] value();
}
