package io.rafty.vertx.sim.transport;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;

/** The client's end of one HTTP request, behind a {@link Facade}. */
final class ClientRequest implements Socket.User {

  private final SimProcess process;
  private final Socket socket;
  private final Part.Head head;
  private final Promise<HttpClientResponse> answered = Promise.promise();
  private final Response response = new Response();
  private Handler<Throwable> onFailure = failure -> { };
  private Handler<Void> onDrain = drained -> { };
  private boolean requestEnded;
  private boolean responseEnded;
  private boolean over;

  ClientRequest(SimProcess process, Socket socket, RequestOptions options) {
    this.process = process;
    this.socket = socket;
    this.head = new Part.Head(options.getURI(), MultiMap.caseInsensitiveMultiMap().addAll(options.getHeaders()));
  }

  HttpClientRequest facade() {
    return Facade.of(HttpClientRequest.class, this, process.host().meter());
  }

  public void exceptionHandler(Handler<Throwable> handler) {
    onFailure = handler;
  }

  public void drainHandler(Handler<Void> handler) {
    onDrain = handler;
  }

  public Future<HttpClientResponse> response() {
    return answered.future();
  }

  public void setChunked(boolean chunked) {
  }

  public void putHeader(CharSequence name, CharSequence value) {
    head.headers().set(name, value);
  }

  public Future<Void> writeHead() {
    return socket.write(head);
  }

  public boolean writeQueueFull() {
    return socket.isFull();
  }

  public Future<Void> write(Buffer data) {
    return socket.write(new Part.Data(data));
  }

  public Future<Void> end() {
    requestEnded = true;
    return socket.write(Part.End.BODY);
  }

  public Future<HttpClientResponse> send(Buffer body) {
    writeHead();
    write(body);
    end();
    return response();
  }

  public Future<Void> reset() {
    socket.close();
    broken(new IOException("Stream reset"));
    return Future.succeededFuture();
  }

  @Override
  public void received(Part part) {
    if (part instanceof Part.Head arrived) {
      response.headers = arrived.headers();
      HttpClientResponse facade = Facade.of(HttpClientResponse.class, response, process.host().meter());
      process.handle(() -> answered.complete(facade));
    } else if (part instanceof Part.Data data) {
      process.handle(() -> response.onData.handle(data.bytes()));
    } else {
      responseEnded = true;
      if (requestEnded) {
        over = true;
        socket.release();
      }
      process.handle(() -> response.onEnd.handle(null));
    }
  }

  @Override
  public void drained() {
    process.handle(() -> onDrain.handle(null));
  }

  @Override
  public void broken(IOException why) {
    if (!over && !process.hasEnded()) {
      over = true;
      process.handle(() -> {
        onFailure.handle(why);
        if (!answered.tryFail(why) && !responseEnded) {
          response.onFailure.handle(why);
        }
      });
    }
  }

  private static final class Response {

    private MultiMap headers;
    private Handler<Buffer> onData = data -> { };
    private Handler<Void> onEnd = end -> { };
    private Handler<Throwable> onFailure = failure -> { };

    public int statusCode() {
      return 200;
    }

    public String getHeader(CharSequence name) {
      return headers.get(name);
    }

    public void handler(Handler<Buffer> handler) {
      onData = handler;
    }

    public void endHandler(Handler<Void> handler) {
      onEnd = handler;
    }

    public void exceptionHandler(Handler<Throwable> handler) {
      onFailure = handler;
    }
  }
}
