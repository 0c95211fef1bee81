package io.rafty.vertx.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives the original name of a renamed field, enum constant, command, query, or record of a sealed interface. The log,
 * snapshots and Java clients keep that name, so a rename needs no version, and can be rolled back. Keep the annotation
 * unchanged through further renames. The routes of {@link ServiceNode} respond with the new name, and accept both.
 *
 * <p>If the annotation is missing on a renamed field, an upgraded server rejects the old data, and names the field.
 * Consumers stop at the first old event, and readers of the change feed get a {@code ChangesLostException} there. No
 * data is lost.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface StoredAs {

  /** The original name; for a class, its simple name. */
  String value();
}
