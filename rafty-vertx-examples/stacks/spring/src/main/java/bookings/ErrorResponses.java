package bookings;

import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.service.RouteError;
import io.rafty.vertx.service.ServiceCall;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.ext.web.handler.HttpException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.beans.TypeMismatchException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Responds to every failure of a controller with the status and the body that the library's own routes would send. */
@RestControllerAdvice
class ErrorResponses {

  private static final Logger LOG = LoggerFactory.getLogger(ErrorResponses.class);

  private final ServiceNode<Void> bookings;

  ErrorResponses(ServiceNode<Void> bookings) {
    this.bookings = bookings;
  }

  // tag::errors[]
  @ExceptionHandler
  ResponseEntity<String> respond(Exception failure, @RequestAttribute ServiceCall call) {
    RouteError error = bookings.errorOf(call, translated(failure));
    LOG.atLevel(error.status() == 500 ? Level.ERROR : Level.DEBUG).setCause(failure).log("a request has failed");
    HttpHeaders headers = new HttpHeaders();
    if (error.status() == 503) {
      headers.set(HttpHeaders.RETRY_AFTER, Statuses.RETRY_AFTER);
    }
    return ResponseEntity.status(error.status()).headers(headers).contentType(MediaType.APPLICATION_JSON)
      .body(error.toJson().encode());
  }
  // end::errors[]

  /** Keeps the statuses of Spring's own exceptions. The library would respond to them with 500. */
  private static Exception translated(Exception failure) {
    if (failure instanceof ErrorResponse response) {
      return new HttpException(response.getStatusCode().value(), response.getBody().getDetail());
    } else if (failure instanceof HttpMessageNotReadableException) {
      return new MalformedMessageException("the body is not JSON, or a field is missing or has the wrong type");
    } else if (failure instanceof TypeMismatchException mismatch) {
      return new MalformedMessageException("'" + mismatch.getPropertyName() + "' has the wrong type");
    }
    return failure instanceof AccessDeniedException ? new HttpException(403) : failure;
  }
}
