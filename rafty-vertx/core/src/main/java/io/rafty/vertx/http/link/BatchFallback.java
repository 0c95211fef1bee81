package io.rafty.vertx.http.link;

import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.http.exchange.ClientExchange;
import io.rafty.vertx.http.exchange.RaftCall;
import io.rafty.vertx.message.CommandRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/**
 * Finds out whether a proxy holds the streams of a link back, and then carries its requests in batches. All state
 * belongs to the link's context.
 */
public final class BatchFallback {

  private enum Streams {
    PASS,
    /** A batch was answered after a stream was not. That may be chance, if the server had only paused. */
    SUSPECTED,
    /** The next stream was not answered either. */
    HELD_BACK
  }

  /** Each batch may reach a server of another release. All that have the route know this version, and its checksum. */
  private static final int VERSION = 2;

  private static final int STATUS_TOO_LARGE = 413;

  /** While batches are in use, a stream is tried again after so many timeouts for connecting. */
  private static final int STREAM_RETRY_TIMEOUTS = 10;

  static final String HELD_BACK = "a proxy holds streams back, so messages are sent in single requests, which is"
    + " slower: in nginx, set 'proxy_http_version 1.1', 'proxy_request_buffering off', 'proxy_buffering off' and"
    + " 'client_max_body_size 0'";

  public static final String BODY_LIMIT = "a proxy refuses large messages with status 413: in nginx, set"
    + " 'client_max_body_size 0'";

  /** For each of the queues. Together they leave connections of the pool for exchanges. */
  private static final int MAX_OPEN_BATCHES = 8;

  /** Requests share a batch up to this size. It is well below the 1 MiB that nginx allows by default. */
  private static final int MAX_BATCH_BYTES = 512 << 10;

  private final ExchangeFactory exchangeFactory;
  private final ReconnectingStream stream;
  private final OutageReporter outageReporter;
  /** A response may be held back until its last answer, so quick requests share nothing with slow ones. */
  private final Line commands = new Line();
  private final Line bulk = new Line();
  private final Line light = new Line();
  /** The size of the smallest batch that was too large, until one of that size passes. */
  private int refused = Integer.MAX_VALUE;
  /** The batches that have failed in a row. A proxy closes a connection now and then, which is no outage. */
  private int failures;
  private Streams streams = Streams.PASS;

  /** The channel tries the streams, and watches the batches. */
  BatchFallback(ExchangeFactory exchangeFactory, ReconnectingStream stream, OutageReporter outageReporter) {
    this.exchangeFactory = exchangeFactory;
    this.stream = stream;
    this.outageReporter = outageReporter;
  }

  boolean areInUse() {
    return streams == Streams.HELD_BACK;
  }

  /** The milliseconds between two attempts to open a stream. */
  long pause() {
    return areInUse() ? STREAM_RETRY_TIMEOUTS * exchangeFactory.limits().connectTimeout()
      : exchangeFactory.limits().pause();
  }

  void streamPassed() {
    streams = Streams.PASS;
    refused = Integer.MAX_VALUE;
  }

  /** A stream has had a connection and the whole timeout, but no answer. A batch without requests shows why. */
  void streamUnanswered() {
    if (streams == Streams.PASS) {
      connect(exchangeFactory.batch(VERSION, new ClientExchange.Owner() {
        @Override
        public void ended(ClientExchange probe, String why) {
          if (why.isEmpty() && streams == Streams.PASS && !stream.isAnswering()) {
            streams = Streams.SUSPECTED;
            stream.open(pause());
          }
        }
      }));
    } else if (streams == Streams.SUSPECTED) {
      streams = Streams.HELD_BACK;
      outageReporter.report(HELD_BACK);
    }
  }

  private void connect(ClientExchange batch) {
    stream.watch(batch);
    batch.connect(exchangeFactory.client());
  }

  /** Sends a request, with the others of this turn of the event loop. */
  void send(PendingCall<?, ?> call) {
    Line line = call.request() instanceof CommandRequest ? commands : call.weight() > RaftCall.SMALL ? bulk : light;
    if (line.waiting.isEmpty()) {
      exchangeFactory.context().runOnContext(turn -> line.flush());
    }
    line.waiting.add(call);
    stream.open(pause());
  }

  /** Fails the requests that are in no batch yet. */
  void close(String why) {
    for (Line line : List.of(commands, bulk, light)) {
      while (!line.waiting.isEmpty()) {
        line.waiting.remove().notSent(Reason.STOPPED, why);
      }
    }
  }

  private void report(int status, int bytes, String why) {
    failures = why.isEmpty() ? 0 : failures + 1;
    if (status == STATUS_TOO_LARGE) {
      refused = Math.min(refused, bytes);
      outageReporter.report(BODY_LIMIT);
    } else if (failures > 2) {
      outageReporter.failed(why);
    } else if (failures == 0 && (refused == Integer.MAX_VALUE || bytes >= refused)) {
      refused = Integer.MAX_VALUE;
      outageReporter.report(HELD_BACK);
    }
  }

  private final class Line implements ClientExchange.Owner {

    private final Queue<PendingCall<?, ?>> waiting = new ArrayDeque<>();
    /** The open batches, with their bytes. */
    private final Map<ClientExchange, Integer> open = new HashMap<>();

    private void flush() {
      while (!waiting.isEmpty() && open.size() < MAX_OPEN_BATCHES) {
        ClientExchange batch = exchangeFactory.batch(VERSION, this);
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
      // once a stream has got through, nothing would take a report back
      if (areInUse()) {
        report(batch.status(), bytes, why);
      }
      if (batch.status() == STATUS_TOO_LARGE) {
        batch.reject(Reason.TOO_LARGE, BODY_LIMIT);
      }
      exchangeFactory.context().runOnContext(turn -> flush());
    }
  }
}
