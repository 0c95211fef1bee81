package io.rafty.vertx.http;

import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.message.CommandRequest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.RequestOptions;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Carries the requests of a link in {@link Batch}es, where a proxy holds exchanges back. All state belongs to the
 * link's context.
 */
final class Batches {

  static final int TOO_LARGE = 413;

  static final String HELD_BACK = "a proxy holds streams back, so messages are sent in single requests, which is"
    + " slower: in nginx, set 'proxy_http_version 1.1', 'proxy_request_buffering off', 'proxy_buffering off' and"
    + " 'client_max_body_size 0'";

  static final String BODY_LIMIT = "a proxy refuses large messages with status 413: in nginx, set"
    + " 'client_max_body_size 0'";

  /** For each of the queues. Together they leave connections of the pool for exchanges. */
  private static final int MOST_OPEN = 8;

  /** Requests share a batch up to this size. It is well below the 1 MiB that nginx allows by default. */
  private static final int MOST_BYTES = 512 << 10;

  private final Context context;
  private final HttpClient client;
  private final Supplier<RequestOptions> post;
  private final PeerLimits limits;
  private final Outage outage;
  private final BooleanSupplier inUse;
  /** A response may be held back until its last answer, so quick requests share nothing with slow ones. */
  private final Line commands = new Line();
  private final Line bulk = new Line();
  private final Line light = new Line();
  /** The size of the smallest batch that was too large, until one of that size passes. */
  private int refused = Integer.MAX_VALUE;

  Batches(Context context, HttpClient client, Supplier<RequestOptions> post, PeerLimits limits, Outage outage,
          BooleanSupplier inUse) {
    this.inUse = inUse;
    this.context = context;
    this.client = client;
    this.post = post;
    this.limits = limits;
    this.outage = outage;
  }

  /** Finds out whether a server answers a batch without requests. */
  Future<Boolean> probe() {
    return new Batch(context.owner(), limits).send(client, post.get()).map(end -> end.why().isEmpty());
  }

  /** Sends a request, with the others of this turn of the event loop. */
  void send(PendingCall<?, ?> call) {
    Line line = call.request() instanceof CommandRequest ? commands : call.weight() > RaftCall.SMALL ? bulk : light;
    if (line.waiting.isEmpty()) {
      context.runOnContext(turn -> line.flush());
    }
    line.waiting.add(call);
  }

  void close(String why) {
    for (Line line : List.of(commands, bulk, light)) {
      while (!line.waiting.isEmpty()) {
        line.waiting.remove().notSent(Reason.STOPPED, why);
      }
      List.copyOf(line.open).forEach(batch -> batch.end(why));
    }
  }

  private void ended(Batch batch, Batch.End end) {
    if (!inUse.getAsBoolean()) {
      // an exchange has got through meanwhile, and nothing would take a report back
      refused = Integer.MAX_VALUE;
    } else if (end.status() == TOO_LARGE) {
      refused = Math.min(refused, batch.bytes());
      outage.report(BODY_LIMIT);
    } else if (!end.why().isEmpty()) {
      outage.failed(end.why());
    } else if (refused == Integer.MAX_VALUE || batch.bytes() >= refused) {
      refused = Integer.MAX_VALUE;
      outage.report(HELD_BACK);
    }
  }

  private final class Line {

    private final Queue<PendingCall<?, ?>> waiting = new ArrayDeque<>();
    private final Set<Batch> open = new LinkedHashSet<>();

    private void flush() {
      while (!waiting.isEmpty() && open.size() < MOST_OPEN) {
        Batch batch = new Batch(context.owner(), limits);
        do {
          batch.add(waiting.remove());
        } while (!waiting.isEmpty() && batch.bytes() + waiting.element().weight() <= MOST_BYTES);
        open.add(batch);
        batch.send(client, post.get()).onSuccess(end -> {
          open.remove(batch);
          ended(batch, end);
          context.runOnContext(turn -> flush());
        });
      }
    }
  }
}
