package io.rafty.vertx.http;

import io.rafty.vertx.Printable;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;

/**
 * Rejects a request if some of its body was delivered before its reader got the request. The reader's bytes are
 * compared with those that Vert.x has counted, since {@code Content-Length} may be absent, or count compressed bytes.
 */
final class MissedBody {

  private MissedBody() {
  }

  /**
   * Returns true, and responds with 500, if the reader lacks bytes.
   *
   * @param received the bytes that the reader has. No others may wait in the request, because HTTP/2 counts those too
   */
  static boolean rejects(RoutingContext context, long received) {
    HttpServerRequest request = context.request();
    long missed = request.bytesRead() - received;
    if (missed <= 0) {
      return false;
    }
    Env.of(context.vertx()).log(Env.Level.WARNING, "the request " + Printable.of(request.method() + " "
      + request.path()) + " got status 500, because " + missed + " bytes of its body were consumed before its route"
      + " could read them: create the route with Routes.withBody, or call request().pause() before each asynchronous"
      + " step ahead of it. Only a BodyHandler may read the body earlier, and it does not keep a multipart body",
      Optional.empty());
    Statuses.fail(context, new IllegalStateException("the server has lost a part of the request's body, and nothing"
      + " was changed"));
    return true;
  }

  /**
   * Checks a body that is read as a stream, and so cannot be checked at its end.
   *
   * @param reader gets all bytes that have arrived so far, unless the request is rejected or its client has left
   */
  static void checkStream(RoutingContext context, Handler<Buffer> reader) {
    HttpServerRequest request = context.request();
    Buffer arrived = Bodies.arrived(context);
    Runnable check = () -> {
      if (!context.response().closed() && !rejects(context, arrived.length())) {
        ExceptionSafeCalls.pass(reader::handle, arrived).ifPresent(thrown -> Statuses.fail(context, thrown));
      }
    };
    if (request.isEnded() || request.bytesRead() == arrived.length()) {
      check.run();
      return;
    }
    // the other bytes may only be waiting: a resumed request delivers them before the next task runs
    request.handler(arrived::appendBuffer).resume();
    context.vertx().runOnContext(delivered -> {
      if (!request.isEnded()) {
        request.handler(null);
      }
      check.run();
    });
  }
}
