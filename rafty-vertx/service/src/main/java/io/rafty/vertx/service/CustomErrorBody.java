package io.rafty.vertx.service;

import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.exchange.ErrorBodyOverride;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;

/** Writes error bodies with the function of {@link ServiceNode#withErrorBody}. */
record CustomErrorBody(BiFunction<RoutingContext, RouteError, ?> function, RouteSerializers serializers) {

  /** Makes all later error responses of this request use the function. */
  void applyTo(RoutingContext context) {
    ErrorBodyOverride override = (standard, failure) -> body(context, standard, failure);
    override.applyTo(context);
  }

  /**
   * Like {@link #applyTo(RoutingContext)}, but the function gets the original cause, even if the failure is replaced by
   * an error that is safe to show to the caller.
   */
  void applyTo(RoutingContext context, Throwable cause) {
    ErrorBodyOverride override = (standard, replacement) -> body(context, standard, cause);
    override.applyTo(context);
  }

  /**
   * Returns the custom error body. If the function fails, the caller gets the standard response, whose status still
   * says whether to retry.
   */
  private Buffer body(RoutingContext context, Buffer standard, Throwable cause) {
    int status = context.response().getStatusCode();
    try {
      Object body = function.apply(context, new RouteError(status, standard.toJsonObject(), cause));
      return body == null ? standard : serializers.encodeResponse(body,
        new BoundedAnswer(HeapUsage.PROCESS, OptionalLong.empty(), null), context.vertx());
    } catch (Throwable thrown) {
      Env.of(context.vertx()).log(Env.Level.WARNING, "the function of withErrorBody has failed for status " + status
        + ", so the caller gets the standard body: correct the function", Optional.of(thrown));
      context.response().setStatusCode(status).putHeader(HttpHeaders.CONTENT_TYPE, "application/json");
      return standard;
    }
  }
}
