package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.json.SkippedChecks;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The application's checks of requests, as configured by {@link Service#validator}. Immutable.
 *
 * @param isCheckedElsewhere true after {@link Service#suppressValidationWarnings}
 */
record RequestValidation(Optional<Consumer<Object>> validator, boolean isCheckedElsewhere) {

  static final RequestValidation NONE = new RequestValidation(Optional.empty(), false);

  private static final String CONTROLLER = ".\nIf a controller or other code of yours reads and checks each request,"
    + " add .suppressValidationWarnings() to the service instead";

  RequestValidation and(Consumer<Object> next) {
    Consumer<Object> both = validator.map(first -> first.andThen(next)).orElse(next);
    return new RequestValidation(Optional.of(both), isCheckedElsewhere);
  }

  RequestValidation checkedElsewhere() {
    return new RequestValidation(validator, true);
  }

  void check(Object request) {
    if (validator.isPresent()) {
      validator.get().accept(request);
    }
  }

  /**
   * Throws an {@link IllegalArgumentException} if a check of a command or query would be skipped. Any command may
   * become a body, whereas routes create queries in code, so that their setters do run.
   */
  void requireNoSkippedChecks(TypeSerializer commands, TypeSerializer queries) {
    if (!isCheckedElsewhere) {
      rejectAll(Stream.of(constraints(commands), constraints(queries), SkippedChecks.ofBody(commands)), CONTROLLER);
    }
  }

  /** Like {@link #requireNoSkippedChecks}, for a body that the library reads. No controller can call its setters. */
  void requireNoSkippedChecksInBody(TypeSerializer body) {
    rejectAll(Stream.of(SkippedChecks.ofBody(body)), "");
    if (!isCheckedElsewhere) {
      rejectAll(Stream.of(constraints(body)), CONTROLLER);
    }
  }

  private List<String> constraints(TypeSerializer type) {
    return SkippedChecks.ofConstraints(type, validator.isPresent());
  }

  private static void rejectAll(Stream<List<String>> problems, String advice) {
    List<String> all = problems.flatMap(List::stream).distinct().toList();
    if (!all.isEmpty()) {
      throw new IllegalArgumentException(String.join(".\n", all) + advice);
    }
  }

  List<String> warnings(TypeSerializer body) {
    return isCheckedElsewhere ? List.of() : SkippedChecks.unfillableFields(body);
  }
}
