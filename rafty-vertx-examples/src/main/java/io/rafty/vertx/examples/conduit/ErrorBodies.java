package io.rafty.vertx.examples.conduit;

import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.RouteError;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;

/** Writes each error as the specification requires, such as {@code {"errors":{"email":["can't be blank"]}}}. */
final class ErrorBodies {

  private ErrorBodies() {
  }

  static Object of(RoutingContext http, RouteError error) {
    if (error.status() >= 500) {
      // the status stays, because 503 and 504 tell the caller how to retry
      return body("server", error.status() == 500 ? "failed" : "did not confirm the request");
    } else if (error.code().startsWith(Index.DUPLICATE)) {
      // the unique indexes are named after their fields
      return body(error.code().substring(Index.DUPLICATE.length()), "has already been taken");
    } else if (!error.code().isEmpty()) {
      return body(error.code(), error.reason());
    } else if (error.status() == 400) {
      http.response().setStatusCode(422);
      return ofInvalidBody(error);
    }
    return body("request", error.reason());
  }

  /** The field of the error is a path, such as {@code /user} or {@code /user/email}. */
  private static Object ofInvalidBody(RouteError error) {
    int lastSlash = error.field().lastIndexOf('/');
    if (!error.isMissing() || lastSlash < 0) {
      return body("body", "is invalid");
    }
    return body(error.field().substring(lastSlash + 1), lastSlash == 0 ? "is missing" : "can't be blank");
  }

  private static Object body(String subject, String reason) {
    return Map.of("errors", Map.of(subject, List.of(reason)));
  }
}
