package io.rafty.vertx.internal.util;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;

/** The ways in which an application's method can misbehave. */
enum Misbehaviour {

  THROWS_A_CHECKED_EXCEPTION, THROWS_AN_ERROR, RETURNS_NULL, FAILS, SUCCEEDS_WITH_NULL, NEVER_ENDS;

  boolean fits(Method method) {
    boolean future = method.getReturnType() == Future.class;
    return switch (this) {
      case THROWS_A_CHECKED_EXCEPTION, THROWS_AN_ERROR -> true;
      case RETURNS_NULL -> !method.getReturnType().isPrimitive();
      case FAILS, NEVER_ENDS -> future;
      // a false success of a Future<Void> cannot be detected, and apply and query may return null as an empty result
      case SUCCEEDS_WITH_NULL -> future && !method.getName().matches("apply|query")
        && ((ParameterizedType) method.getGenericReturnType()).getActualTypeArguments()[0] != Void.class;
    };
  }

  /** True if the text names this misbehaviour. */
  boolean isShownBy(String text) {
    return switch (this) {
      case THROWS_A_CHECKED_EXCEPTION, THROWS_AN_ERROR, FAILS -> text.contains("planted");
      case RETURNS_NULL, SUCCEEDS_WITH_NULL -> text.contains(" null");
      case NEVER_ENDS -> text.contains("has not completed") || text.contains("no response");
    };
  }

  Object play() throws IOException {
    return switch (this) {
      case THROWS_A_CHECKED_EXCEPTION -> throw new IOException("planted");
      case THROWS_AN_ERROR -> throw new NoClassDefFoundError("planted");
      case RETURNS_NULL -> null;
      case FAILS -> Future.failedFuture(new IOException("planted"));
      case SUCCEEDS_WITH_NULL -> Future.succeededFuture();
      case NEVER_ENDS -> Promise.promise().future();
    };
  }
}
