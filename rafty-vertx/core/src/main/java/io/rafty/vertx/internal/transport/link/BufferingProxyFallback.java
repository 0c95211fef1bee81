package io.rafty.vertx.internal.transport.link;

import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.transport.exchange.ClientExchange;
import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.message.CommandRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/**
 * Detects a proxy that buffers the streams of a link, and then sends the link's requests in batches, each as an
 * ordinary HTTP request. All state is confined to the link's context.
 */
public final class BufferingProxyFallback {

  private enum Streams {
    PASS,
    /** A batch got a response after a stream got none. That may be chance, if the server had only paused. */
    SUSPECTED,
    /** The next stream got no response either, so batches are used. The server may still only be short of CPU. */
    UNANSWERED,
    /** A stream got no response, although the server has answered several later batches meanwhile. */
    HELD_BACK
  }

  private static final int STATUS_TOO_LARGE = 413;

  /** While batches are in use, a stream is retried after this many connect timeouts. */
  private static final int STREAM_RETRY_TIMEOUTS = 10;

  /**
   * So many batches, one after the other, must overtake a stream before a proxy is blamed. A slow server answers in
   * roughly the order of arrival.
   */
  private static final int OVERTAKING_BATCHES = 3;

  static final String HELD_BACK = "a proxy is buffering the streams between servers, so messages are sent as separate"
    + " HTTP requests, which is slower: in nginx, set 'proxy_http_version 1.1', 'proxy_request_buffering off',"
    + " 'proxy_buffering off' and 'client_max_body_size 0'";

  public static final String BODY_LIMIT = "a proxy rejects large messages with status 413: in nginx, set"
    + " 'client_max_body_size 0'";

  /** The limit per queue. Together, the queues leave some pool connections free for streams. */
  private static final int MAX_OPEN_BATCHES = 8;

  /** Requests share a batch up to this size. It is well below the 1 MiB that nginx allows by default. */
  private static final int MAX_BATCH_BYTES = 512 << 10;

  private final HttpExchangeFactory exchangeFactory;
  private final ReconnectingStream stream;
  private final OutageReporter outageReporter;
  /** A proxy may buffer a batch's response until it is complete, so fast and slow requests use separate queues. */
  private final Lane commands = new Lane();
  private final Lane bulk = new Lane();
  private final Lane light = new Lane();
  /** The size of the smallest batch that was too large. Reset when a batch of that size succeeds. */
  private int smallestRejectedBytes = Integer.MAX_VALUE;
  /** The number of consecutive failed batches. A proxy closes a connection now and then, which is not an outage. */
  private int failures;
  private Streams streams = Streams.PASS;
  /** The number of empty batches that were sent and answered while the latest stream was waiting for its response. */
  private int overtaken;

  /** {@code stream} keeps trying to open a stream, and enforces the timeouts of the batches. */
  BufferingProxyFallback(HttpExchangeFactory exchangeFactory, ReconnectingStream stream,
                         OutageReporter outageReporter) {
    this.exchangeFactory = exchangeFactory;
    this.stream = stream;
    this.outageReporter = outageReporter;
  }

  boolean areInUse() {
    return streams == Streams.UNANSWERED || streams == Streams.HELD_BACK;
  }

  /** The milliseconds between two attempts to open a stream. */
  long pause() {
    return areInUse() ? STREAM_RETRY_TIMEOUTS * exchangeFactory.limits().connectTimeout()
      : exchangeFactory.limits().pause();
  }

  void streamPassed() {
    streams = Streams.PASS;
    smallestRejectedBytes = Integer.MAX_VALUE;
  }

  /** Called when a stream has sent its head. While a proxy is suspected, empty batches try to overtake the stream. */
  void streamAsked(ClientExchange asking) {
    overtaken = 0;
    if (streams == Streams.SUSPECTED || streams == Streams.UNANSWERED) {
      overtake(asking);
    }
  }

  private void overtake(ClientExchange asking) {
    probe(() -> {
      if (asking.awaitsAgreement() && ++overtaken < OVERTAKING_BATCHES) {
        overtake(asking);
      }
    });
  }

  /** Called when a stream has connected, but has timed out without a response. An empty batch tests for a proxy. */
  void streamUnanswered() {
    if (streams == Streams.PASS) {
      probe(() -> {
        if (streams == Streams.PASS && !stream.isAnswering()) {
          streams = Streams.SUSPECTED;
          stream.open(pause());
        }
      });
    } else if (overtaken >= OVERTAKING_BATCHES) {
      streams = Streams.HELD_BACK;
      outageReporter.report(HELD_BACK);
    } else if (streams == Streams.SUSPECTED) {
      streams = Streams.UNANSWERED;
    }
  }

  /** Sends an empty batch, and runs the action if it is answered. */
  private void probe(Runnable answered) {
    connect(exchangeFactory.probe(new ClientExchange.Owner() {
      @Override
      public void ended(ClientExchange probe, String why) {
        if (why.isEmpty()) {
          answered.run();
        }
      }
    }));
  }

  private void connect(ClientExchange batch) {
    stream.watch(batch);
    batch.connect(exchangeFactory.client());
  }

  /** Sends a request, with the others of this turn of the event loop. */
  void send(PendingCall<?, ?> call) {
    Lane lane = call.request() instanceof CommandRequest ? commands : call.weight() > RaftCall.SMALL ? bulk : light;
    if (lane.waiting.isEmpty()) {
      exchangeFactory.context().runOnContext(turn -> lane.flush());
    }
    lane.waiting.add(call);
    stream.open(pause());
  }

  /** Fails the requests that are in no batch yet. */
  void close(String why) {
    for (Lane lane : List.of(commands, bulk, light)) {
      while (!lane.waiting.isEmpty()) {
        lane.waiting.remove().notSent(Reason.STOPPED, why);
      }
    }
  }

  private void report(int status, int bytes, String why) {
    failures = why.isEmpty() ? 0 : failures + 1;
    if (status == STATUS_TOO_LARGE) {
      smallestRejectedBytes = Math.min(smallestRejectedBytes, bytes);
      outageReporter.report(BODY_LIMIT);
    } else if (failures > 2) {
      outageReporter.failed(why);
    } else if (failures == 0 && (smallestRejectedBytes == Integer.MAX_VALUE || bytes >= smallestRejectedBytes)) {
      smallestRejectedBytes = Integer.MAX_VALUE;
      if (streams == Streams.HELD_BACK) {
        outageReporter.report(HELD_BACK);
      } else {
        outageReporter.ended();
      }
    }
  }

  private final class Lane implements ClientExchange.Owner {

    private final Queue<PendingCall<?, ?>> waiting = new ArrayDeque<>();
    /** The open batches, with their bytes. */
    private final Map<ClientExchange, Integer> open = new HashMap<>();

    private void flush() {
      while (!waiting.isEmpty() && open.size() < MAX_OPEN_BATCHES) {
        ClientExchange batch = exchangeFactory.batch(this);
        do {
          batch.send(waiting.remove());
        } while (!waiting.isEmpty() && batch.unwritten() + waiting.element().weight() <= MAX_BATCH_BYTES);
        open.put(batch, batch.unwritten());
        connect(batch);
      }
    }

    @Override
    public void ended(ClientExchange batch, String why) {
      int bytes = Objects.requireNonNull(open.remove(batch));
      // report only while batches are in use, because nothing would clear the report once a stream works again
      if (areInUse()) {
        report(batch.status(), bytes, why);
      }
      if (batch.status() == STATUS_TOO_LARGE) {
        // any caller may see this reason, so only the report has the advice for operators
        batch.reject(Reason.TOO_LARGE, "a proxy between the servers has rejected a message of " + bytes + " bytes");
      }
      exchangeFactory.context().runOnContext(turn -> flush());
    }
  }
}
