package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.HttpWork;
import io.rafty.vertx.internal.transport.exchange.BodyMemory;
import io.rafty.vertx.internal.transport.exchange.ConnectionLoad;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.internal.transport.exchange.PausedBody;
import io.rafty.vertx.internal.transport.exchange.RouteCommands;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Reads the body of a request up to a limit, whatever its content type. All bodies that are arriving also share a limit
 * on memory; above it, requests are answered 503. A body that announces its length is admitted whole, or refused before
 * it is read. {@code BodyHandler} is no substitute: it has no shared limit, and it parses {@code
 * application/x-www-form-urlencoded}, which {@code curl -d} sends with any body, as a form, and fails if the body is
 * not one.
 */
public final class Bodies {

  /** How many bytes of a rejected body may still arrive before the connection is closed. */
  private static final long PATIENCE = 1 << 20;

  /** Shared by all requests, so it is never appended to or handed out. */
  private static final Buffer NO_BYTES = Buffer.buffer(0);
  private static final char REPLACEMENT_CHARACTER = 0xFFFD;
  private static final String FULL = "unread responses have reached their memory limit";
  private static final Pattern WIDE = Pattern.compile("(?i)charset=\"?(utf-?(16|32)|ucs)");

  private final RoutingContext context;
  private final int limit;
  private final Handler<Buffer> then;
  private final MemoryLimit.Share share;
  private Buffer body = NO_BYTES;
  private long announced;
  private long received;
  private boolean refused;
  private boolean waiting;
  private boolean released;

  private Bodies(RoutingContext context, int limit, boolean server, Handler<Buffer> then) {
    this.context = context;
    this.limit = limit;
    this.then = then;
    this.share = MemoryLimit.SHARED.open(context.vertx().getOrCreateContext(), server, this::stalled);
  }

  /**
   * Calls {@code then} with the body, or answers 413 or 503; or 415 or 501 if it is packed. If a {@code BodyHandler}
   * has read the body, that is used. If any bytes were lost before this call, the status is 500: see {@link
   * Routes#withBody}.
   *
   * @param limit the most bytes of this body
   */
  public static void read(RoutingContext context, int limit, Handler<Buffer> then) {
    new Bodies(context, limit, false, then).begin();
  }

  /** As {@link #read}, and answers 400 unless the body is text in UTF-8. */
  public static void readText(RoutingContext context, int limit, Handler<String> then) {
    read(context, limit, body -> {
      String text = body.toString();
      // ASCII in a wide encoding is valid UTF-8 too, with NULs between the letters
      if (!isUtf8(body, text) || context.request().headers().getAll(HttpHeaderNames.CONTENT_TYPE).stream()
        .anyMatch(WIDE.asPredicate())) {
        throw new MalformedMessageException("the body is not text in UTF-8: send it in that encoding");
      }
      then.handle(text);
    });
  }

  /** True if the content type of the request is JSON. */
  public static boolean isJson(RoutingContext context) {
    String type = RaftRouter.contentType(context.request());
    return type.equals("application/json") || type.endsWith("+json");
  }

  static boolean isUtf8(Buffer bytes) {
    return isUtf8(bytes, bytes.toString());
  }

  /** Decoding turns each invalid sequence into the replacement character, which valid text may have too. */
  private static boolean isUtf8(Buffer bytes, String decoded) {
    return decoded.indexOf(REPLACEMENT_CHARACTER) < 0 || Buffer.buffer(decoded).equals(bytes);
  }

  /** As {@link #read} for another server or an operator, who have memory when clients have used up theirs. */
  static void readMessage(RoutingContext context, int limit, Handler<Buffer> then) {
    new Bodies(context, limit, true, then).begin();
  }

  /**
   * Answers a read. All answers that clients have not received yet share a limit on memory; above it, the answer is
   * 503. Unless the response has a content type, it is that of bytes: a browser would take them for a page.
   */
  public static void answer(RoutingContext context, Buffer body) {
    if (!context.response().headers().contains(HttpHeaderNames.CONTENT_TYPE)) {
      context.response().putHeader(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_OCTET_STREAM);
    }
    answer(context, body, () -> RouteCommands.mayHaveTakenEffect(context) ? droppedResult()
      : new RejectedException(RejectedException.Reason.OVERLOADED, FULL));
  }

  /** Answers with text, which no browser takes for a page or a script, whoever wrote it. Has the same limit. */
  public static void answerText(RoutingContext context, String text) {
    answerAs(context, "text/plain; charset=utf-8", Buffer.buffer(text));
  }

  /** The same for bytes that are JSON. */
  public static void answerJson(RoutingContext context, Buffer json) {
    answerAs(context, HttpHeaderValues.APPLICATION_JSON, json);
  }

  /** Responds with the status 204, which has no body. */
  public static void answerNoContent(RoutingContext context) {
    context.response().setStatusCode(204).end();
  }

  private static void answerAs(RoutingContext context, CharSequence type, Buffer body) {
    context.response().putHeader(HttpHeaderNames.CONTENT_TYPE, type).putHeader("X-Content-Type-Options", "nosniff");
    if (HttpMethod.GET.equals(context.request().method())) {
      answer(context, body);
    } else {
      answerCommand(context, body);
    }
  }

  /** Answers a command in the same way. Above the limit, the answer is 504, since the command was applied. */
  static void answerCommand(RoutingContext context, Buffer result) {
    answer(context, result, Bodies::droppedResult);
  }

  private static UnknownOutcomeException droppedResult() {
    return new UnknownOutcomeException("the command was applied, but its result was dropped: " + FULL);
  }

  private static void answer(RoutingContext context, Buffer body, Supplier<RaftException> full) {
    if (body.length() <= MemoryLimit.SMALL_ANSWER) {
      context.response().end(body);
      return;
    }
    MemoryLimit.Share share =
      MemoryLimit.UNREAD.open(context.vertx().getOrCreateContext(), ConnectionLoad.of(context.request()));
    if (share.add(body.length())) {
      context.response().end(body).onComplete(taken -> share.close());
    } else {
      context.response().headers().remove(HttpHeaderNames.ETAG);
      Statuses.fail(context, full.get());
    }
  }

  private void begin() {
    HttpServerRequest request = context.request();
    if (context.response().closed()) {
      // the client has left during an earlier handler, so no end handler would release the memory
      share.close();
      return;
    }
    Buffer early = arrived(context);
    context.addEndHandler(end -> release());
    // the end of a refusal may be delayed
    context.addHeadersEndHandler(head -> {
      if (context.response().getStatusCode() == 503) {
        share.close();
      }
    });
    refuseCoding(HttpHeaderNames.TRANSFER_ENCODING, "chunked", 501);
    // some clients name the charset there
    refuseCoding(HttpHeaderNames.CONTENT_ENCODING, "identity|utf-?8", 415);
    if (request.isEnded()) {
      share.whole();
      received = early.length();
      if (!refusedAsTooLarge() && !MissedBody.rejects(context, received)) {
        hand(early);
      }
      return;
    }
    announced = announced(request);
    if (admitted(0) && "100-continue".equalsIgnoreCase(request.getHeader(HttpHeaderNames.EXPECT))
      && request.version() != HttpVersion.HTTP_1_0) {
      context.response().writeContinue();
    }
    request.exceptionHandler(lost -> letGo());
    if (early.length() > 0) {
      piece(early);
    }
    request.handler(this::piece);
    request.endHandler(end -> {
      share.whole();
      if (!refused && !MissedBody.rejects(context, received)) {
        // the request refers to this object, and may be kept long after its answer
        Buffer whole = body.length() == 0 ? Buffer.buffer() : body;
        body = NO_BYTES;
        waiting = true;
        Runnable handOver = () -> {
          waiting = false;
          if (released) {
            share.close();
          }
          hand(whole);
        };
        if (whole.length() < BulkWork.SMALL_BYTES) {
          handOver.run();
        } else {
          HttpWork.BODIES.run(whole.length(), handOver);
        }
      }
    });
    request.resume();
  }

  /** The bytes that were kept for the reader, by a {@code BodyHandler} or by {@link PausedBody}. */
  static Buffer arrived(RoutingContext context) {
    Buffer kept = PausedBody.take(context);
    return wasBuffered(context) ? context.body().buffer() : kept;
  }

  /** True if a {@code BodyHandler} has read the body. */
  static boolean wasBuffered(RoutingContext context) {
    return context.request().isEnded() && context.body().buffer() != null;
  }

  /** A server that unpacks bodies removes these headers (RFC 9110, section 15.5.16; RFC 9112, section 6.1). */
  private void refuseCoding(CharSequence header, String harmless, int status) {
    MultiMap headers = context.request().headers();
    String coding = headers.contains(header) ? String.join(", ", headers.getAll(header)) : "";
    if (!coding.isEmpty() && !coding.matches("(?i)(" + harmless + "|[, ])*+")) {
      letGo();
      Statuses.fail(context, new HttpException(status, "the body has the " + header + " '" + coding + "': send it"
        + " unpacked, or leave that header out to have its bytes taken as they are"));
    }
  }

  /** Vert.x does not handle exceptions that are thrown after the body has arrived, so they are answered here. */
  private void hand(Buffer whole) {
    if (whole.length() > MemoryLimit.SMALL_ANSWER) {
      BodyMemory.remember(context, share);
    }
    ExceptionSafeCalls.pass(then::handle, whole).ifPresent(thrown -> Statuses.fail(context, thrown));
  }

  /** The bytes of a request's body, as far as they are known. */
  static long size(HttpServerRequest request) {
    return Math.max(announced(request), request.bytesRead());
  }

  private static long announced(HttpServerRequest request) {
    String length = request.getHeader(HttpHeaderNames.CONTENT_LENGTH);
    try {
      return length == null ? 0 : Long.parseLong(length.trim());
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  private void piece(Buffer piece) {
    received += piece.length();
    if (refused) {
      if (received > limit + PATIENCE) {
        context.request().connection().close();
      }
    } else if (admitted(piece.length())) {
      if (body.length() == 0) {
        // a buffer that grows would take up to twice what is counted
        body = Buffer.buffer((int) Math.max(announced, received));
      }
      body.appendBuffer(piece);
    }
  }

  /** Takes room for all that is announced, or refuses the request: many half bodies could otherwise fill the limit. */
  private boolean admitted(int came) {
    if (!refusedAsTooLarge() && !share.hold(came, Math.max(announced, received))) {
      overloaded("incoming requests have reached their memory limit");
    }
    return !refused;
  }

  private void letGo() {
    refused = true;
    body = NO_BYTES;
    release();
  }

  /** A body that waits for its turn stays in memory and counts, even if its client has gone. */
  private void release() {
    released = true;
    if (!waiting) {
      share.close();
    }
  }

  private void stalled() {
    overloaded("the body arrives too slowly, and other requests need the memory");
    context.request().connection().close();
  }

  private void overloaded(String why) {
    letGo();
    Statuses.fail(context, new RejectedException(RejectedException.Reason.OVERLOADED, why));
  }

  private boolean refusedAsTooLarge() {
    if (Math.max(announced, received) > limit) {
      letGo();
      Statuses.fail(context, new HttpException(413, "the body is larger than the allowed " + limit + " bytes"));
    }
    return refused;
  }
}
