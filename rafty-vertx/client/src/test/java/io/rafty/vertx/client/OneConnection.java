package io.rafty.vertx.client;

import io.vertx.core.Future;
import io.vertx.core.net.ClientSSLOptions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A transport with one connection for each server: further attempts wait until it is free. */
record OneConnection(PlayedWorld world, Map<Server, Deque<Queued>> queues) implements Transport {

  OneConnection(PlayedWorld world) {
    this(world, new HashMap<>());
  }

  /** An attempt, from when it joins the queue. The first one of the queue has the connection. */
  final class Queued implements Attempt {

    private final Server server;
    private final ClientRequest message;
    private final Runnable sending;
    private final Consumer<AttemptResult> then;
    private Optional<Attempt> begun = Optional.empty();

    private Queued(Server server, ClientRequest message, Runnable sending, Consumer<AttemptResult> then) {
      this.server = server;
      this.message = message;
      this.sending = sending;
      this.then = then;
    }

    private void begin() {
      begun = Optional.of(world.send(server, message, sending, result -> {
        leave();
        then.accept(result);
      }));
    }

    private void leave() {
      Deque<Queued> queue = queues.get(server);
      boolean first = queue.peek() == this;
      queue.remove(this);
      if (first && !queue.isEmpty()) {
        queue.peek().begin();
      }
    }

    @Override
    public void cancel() {
      begun.ifPresent(Attempt::cancel);
      leave();
    }
  }

  @Override
  public Attempt send(Server server, ClientRequest message, Runnable sending, Consumer<AttemptResult> then) {
    Queued attempt = new Queued(server, message, sending, then);
    Deque<Queued> queue = queues.computeIfAbsent(server, first -> new ArrayDeque<>());
    queue.add(attempt);
    if (queue.size() == 1) {
      attempt.begin();
    }
    return attempt;
  }

  @Override
  public Future<Void> updateSSLOptions(ClientSSLOptions tls) {
    return world.updateSSLOptions(tls);
  }

  @Override
  public void updateBearerToken(String token) {
    world.updateBearerToken(token);
  }

  @Override
  public Future<Void> close() {
    return world.close();
  }
}
