package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.transport.exchange.BodyMemory;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.service.internal.json.InvalidInputException;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.StrictRequestValidator;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;

/** Reads and checks the JSON bodies of an application's routes. */
record JsonBodyReader(Service<?, ?> service) {

  private static final int MAX_BYTES = 1 << 20;
  /** The heap of an array in a {@code JsonObject}. Most values take less, and none takes more than twice as much. */
  private static final long HEAP_BYTES_PER_VALUE = 128;

  /**
   * Passes the value or the failure to {@code then}. If the body cannot be received, {@link Bodies} responds instead,
   * and {@code then} is not called.
   */
  void read(RoutingContext context, TypeSerializer serializer, Handler<Future<Object>> then) {
    Bodies.readText(context, MAX_BYTES, body ->
      then.handle(ExceptionSafeCalls.call(() -> Future.succeededFuture(decode(context, serializer, body)))));
  }

  /** Reads the body into a Future, which completes even if the body is never received. */
  Future<Object> read(RoutingContext context, TypeSerializer serializer) {
    HttpServerResponse response = context.response();
    if (response.closed() || response.ended()) {
      return Future.failedFuture(notReceived(response));
    }
    Promise<Object> value = Promise.promise();
    context.addEndHandler(ended -> {
      if (!value.future().isComplete()) {
        value.tryFail(notReceived(response));
      }
    });
    read(context, serializer, read -> read.onComplete(value::tryComplete, value::tryFail));
    return value.future();
  }

  private static HttpException notReceived(HttpServerResponse response) {
    return new HttpException(Math.max(400, response.getStatusCode()), "the body was not received, because the request"
      + " was rejected or the caller has disconnected");
  }

  private Object decode(RoutingContext context, TypeSerializer serializer, String body) {
    // requiring JSON prevents CSRF: a page of another site can send the content types of forms without a preflight
    if (!Bodies.isJson(context)) {
      throw new HttpException(415, "send the body with the content type application/json");
    }
    try {
      Buffer bytes = Buffer.buffer(body);
      return Json.decodeInput(serializer, bytes, Integer.MAX_VALUE, TypeSerializer.View.HTTP,
        StrictRequestValidator.ofCommand(),
        values -> BodyMemory.reserve(context, bytes.length() + values * HEAP_BYTES_PER_VALUE));
    } catch (CommandFailedException | InvalidInputException | RejectedException refusal) {
      throw refusal;
    } catch (RuntimeException e) {
      service.rejections().throwIfMapped(e);
      throw new MalformedMessageException("the body cannot be read: " + Failures.message(e));
    }
  }
}
