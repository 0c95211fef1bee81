package io.rafty.vertx;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Names the {@code SEVERE} log messages that a test, or each test of a class, provokes on purpose. */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface ExpectSevere {

  /** A message is expected if it, or one of its exceptions, contains one of these texts. */
  String[] value();
}
