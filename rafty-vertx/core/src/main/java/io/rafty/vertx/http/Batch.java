package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.guard.Guard;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One ordinary POST with the frames of some requests, whose response has the frames of their answers. Unlike an
 * exchange, it passes any proxy. All state belongs to one context.
 */
final class Batch {

  static final String ROUTE = "/batch";

  /** Each batch may reach a server of another release. All that have the route know this version, and its checksum. */
  private static final int VERSION = 2;

  /**
   * How a batch has ended.
   *
   * @param status 0 if there was no response
   * @param why    empty if a server has answered all requests
   */
  record End(int status, String why) {
  }

  private final Vertx vertx;
  private final PeerLimits limits;
  private final Buffer body = Buffer.buffer();
  private final Map<Long, PendingCall<?, ?>> open = new LinkedHashMap<>();
  private final Promise<End> end = Promise.promise();
  private int status;
  private boolean sent;

  Batch(Vertx vertx, PeerLimits limits) {
    this.vertx = vertx;
    this.limits = limits;
  }

  void add(PendingCall<?, ?> call) {
    Buffer frame = Buffer.buffer(call.weight());
    long id = open.size() + 1L;
    try {
      int size = call.appendTo(frame, VERSION, id);
      if (size > limits.wire().message()) {
        call.notSent(Reason.TOO_LARGE,
          "the message has " + size + " bytes, but servers accept only " + limits.wire().message());
      } else {
        open.put(id, call);
        body.appendBuffer(frame);
      }
    } catch (RuntimeException e) {
      call.unwritable(e);
    }
  }

  int bytes() {
    return body.length();
  }

  /** Sends the batch. The result never fails. */
  Future<End> send(HttpClient client, RequestOptions post) {
    Guard.call(() -> client.request(post))
      .onComplete(this::write, failure -> end("not connected: " + failure.getMessage()));
    return end.future();
  }

  private void write(HttpClientRequest request) {
    request.exceptionHandler(this::broken);
    if (end.future().isComplete()) {
      request.reset();
      return;
    }
    sent = true;
    long patience = limits.idleTimeout() + (bytes() > Backlog.BULK ? bytes() / Link.SLOW : 0);
    long timer = vertx.setTimer(patience, late -> end("no answer within " + patience + " ms"));
    end.future().onSuccess(ended -> {
      vertx.cancelTimer(timer);
      if (!ended.why().isEmpty()) {
        request.reset();
      }
    });
    request.putHeader(WireVersion.HEADER, Integer.toString(VERSION)).send(body)
      .onComplete(this::read, this::broken);
  }

  private void read(HttpClientResponse response) {
    response.exceptionHandler(this::broken);
    status = response.statusCode();
    if (status != 200 || !WireCodec.CONTENT_TYPE.equals(response.getHeader(HttpHeaderNames.CONTENT_TYPE))) {
      end("a request was answered " + status
        + (status == 401 ? ": client and server do not share a cluster secret" : ""));
      return;
    }
    FrameReader frames = new FrameReader(limits.wire().answer());
    response.endHandler(whole -> end(open.isEmpty() ? "" : "ended by the server"));
    response.handler(piece -> {
      try {
        frames.add(piece);
        while (!end.future().isComplete() && frames.next()) {
          answered(frames.id(), frames.message());
        }
      } catch (MalformedMessageException e) {
        end("the server's answer cannot be read: " + e.getMessage());
      }
    });
  }

  private void answered(long id, Buffer message) {
    PendingCall<?, ?> call = open.get(id);
    if (id == Frames.FAREWELL) {
      end("ended by the server: " + WireCodec.decode(MessageKind.FAILURE, message).text());
    } else if (call == null) {
      throw new MalformedMessageException("an answer to request " + id + ", which is not open");
    } else {
      call.answered(message);
      open.remove(id);
    }
  }

  private void broken(Throwable why) {
    end(why.toString());
  }

  /** Ends the batch. Its open requests fail. */
  void end(String why) {
    if (end.tryComplete(new End(status, why))) {
      for (PendingCall<?, ?> call : open.values()) {
        if (status == Batches.TOO_LARGE) {
          call.notSent(Reason.TOO_LARGE, Batches.BODY_LIMIT);
        } else if (sent) {
          call.lost(why);
        } else {
          call.notSent(Reason.NO_LEADER, why);
        }
      }
    }
  }
}
