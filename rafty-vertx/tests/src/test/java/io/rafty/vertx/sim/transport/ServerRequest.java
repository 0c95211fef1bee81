package io.rafty.vertx.sim.transport;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;

/**
 * The server's end of one HTTP request, behind a {@link Facade} for its routing context and another facade for the
 * request.
 */
final class ServerRequest implements Socket.User {

  private final SimProcess process;
  private final Socket socket;
  private final Meter meter;
  private final Response response = new Response();
  private MultiMap headers;
  private Handler<Buffer> onData = data -> { };
  private Handler<Void> onEnd = end -> { };
  private Handler<Throwable> onFailure = failure -> { };
  private long bytesRead;
  private boolean requestEnded;
  private boolean over;

  ServerRequest(SimProcess process, Socket socket) {
    this.process = process;
    this.socket = socket;
    this.meter = process.host().meter();
  }

  public Vertx vertx() {
    return process.vertx();
  }

  public HttpServerRequest request() {
    return Facade.of(HttpServerRequest.class, this, meter);
  }

  public HttpServerResponse response() {
    return Facade.of(HttpServerResponse.class, response, meter);
  }

  public HttpConnection connection() {
    return Facade.of(HttpConnection.class, this, meter);
  }

  public HttpVersion version() {
    return HttpVersion.HTTP_1_1;
  }

  public String getHeader(CharSequence name) {
    return headers.get(name);
  }

  /** Returns null, because no earlier handler has put anything into the routing context. */
  public Object get(String key) {
    return null;
  }

  public boolean isEnded() {
    return requestEnded;
  }

  public long bytesRead() {
    return bytesRead;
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

  public void pause() {
    socket.pause();
  }

  public void resume() {
    socket.resume();
  }

  public Future<Void> close() {
    socket.close();
    process.later(() -> broken(new IOException("Connection was closed")));
    return Future.succeededFuture();
  }

  @Override
  public void received(Part part) {
    if (part instanceof Part.Head head) {
      headers = head.headers();
      RoutingContext context = Facade.of(RoutingContext.class, this, meter);
      process.handle(() -> process.routes().at(head.path()).handle(context));
    } else if (part instanceof Part.Data data) {
      bytesRead += data.bytes().length();
      process.readFrom(socket.remote(), () -> onData.handle(data.bytes()));
    } else {
      requestEnded = true;
      process.handle(() -> onEnd.handle(null));
    }
  }

  @Override
  public void drained() {
    process.handle(() -> response.onDrain.handle(null));
  }

  @Override
  public void broken(IOException why) {
    if (!over) {
      over = true;
      process.handle(() -> {
        if (!requestEnded) {
          onFailure.handle(why);
        }
        response.onClose.handle(null);
      });
    }
  }

  private final class Response {

    private final Part.Head head = new Part.Head("", MultiMap.caseInsensitiveMultiMap());
    private Handler<Void> onClose = closed -> { };
    private Handler<Void> onDrain = drained -> { };

    public void exceptionHandler(Handler<Throwable> handler) {
    }

    public void closeHandler(Handler<Void> handler) {
      onClose = handler;
    }

    public void drainHandler(Handler<Void> handler) {
      onDrain = handler;
    }

    public boolean closed() {
      return over;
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
      process.turnsTo(socket.remote());
      return socket.isFull();
    }

    public Future<Void> write(Buffer data) {
      return socket.write(new Part.Data(data));
    }

    public Future<Void> end(Buffer last) {
      write(last);
      return socket.write(Part.End.BODY).onSuccess(taken -> {
        if (requestEnded) {
          socket.release();
        }
      });
    }
  }
}
