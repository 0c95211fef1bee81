package io.rafty.vertx.internal.transport.link;

import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The heartbeat that all groups of a server share: one question to each other server. Idle groups leave it to this to
 * notice that a server is gone. It only wakes them; elections and leases rest on their own heartbeats.
 */
public final class Pulse {

  private final Function<String, Future<?>> ask;
  private final Consumer<String> fellSilent;
  private final Map<String, Future<?>> questions = new HashMap<>();
  private final Set<String> silent = new HashSet<>();

  /**
   * Creates the pulse of one server.
   *
   * @param fellSilent gets the address of a server that has not answered by the next beat, once for each outage
   */
  public Pulse(Function<String, Future<?>> ask, Consumer<String> fellSilent) {
    this.ask = ask;
    this.fellSilent = fellSilent;
  }

  /** Asks even a server that owes an answer: the last question may be stuck in an exchange that was replaced. */
  public void beat(Collection<String> servers) {
    questions.keySet().retainAll(servers);
    silent.retainAll(servers);
    for (String server : servers) {
      Future<?> last = questions.put(server, ask.apply(server));
      if (last == null || last.succeeded()) {
        silent.remove(server);
      } else if (silent.add(server)) {
        fellSilent.accept(server);
      }
    }
  }
}
