package io.rafty.vertx.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lists the fields that have been removed from a class, so that their values in old commands and snapshots are
 * discarded. Any other unknown field there is rejected. Remove a field only when no running version uses it, and raise
 * {@link Service#version(int)} in the same change. If a migration has copied the field, replace that migration with
 * {@link Service#requiresVersion}.
 *
 * <p>A map key or a set element cannot lose a field, and the fields or enum constants by which it is sorted cannot
 * change their order. Add a new collection with {@code @Since}, and migrate the entries.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Removed {

  /** The names of the fields. */
  String[] value();
}
