package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** A leader and a follower of a service whose only command and query run any code that a test passes. */
final class ScriptedService<S, E> {

  record Run() implements Command<Void> {
  }

  record Look() implements Query<String> {
  }

  final Service<S, E> service;
  final Replica<S> leader;
  final Replica<S> follower;
  /** The entries that have been committed. */
  final List<CommandHandlerOutcome> log = new ArrayList<>();
  private BiConsumer<S, Step<E>> handler;
  private Function<S, ?> query;

  ScriptedService(Service<S, E> empty) {
    service = empty.command(Run.class, (state, run, step) -> {
      handler.accept(state, step);
      return null;
    }).query(Look.class, (state, look, now) -> String.valueOf(query.apply(state)));
    leader = new Replica<>(service);
    follower = new Replica<>(service);
  }

  static <S> ScriptedService<S, Void> of(Class<S> state) {
    return new ScriptedService<>(Service.create("scripted", state));
  }

  void reach(int version) {
    List.of(leader, follower).forEach(each -> each.machine.versionReached(version));
  }

  /** Sets the handler of the next commands and timers. */
  void script(BiConsumer<S, Step<E>> next) {
    handler = next;
  }

  CommandHandlerOutcome attempt(BiConsumer<S, Step<E>> next) {
    script(next);
    log.add(follower.apply(leader.commit(new Run())));
    return log.get(log.size() - 1);
  }

  CommandHandlerOutcome run(BiConsumer<S, Step<E>> next) {
    CommandHandlerOutcome outcome = attempt(next);
    outcome.bug().ifPresent(bug -> {
      throw new AssertionError(bug.command(), bug.cause());
    });
    assertEquals(Optional.empty(), outcome.refusal());
    assertEquals(Optional.empty(), outcome.rejection());
    return outcome;
  }

  CommandHandlerOutcome run(Consumer<S> next) {
    return run((state, step) -> next.accept(state));
  }

  /** Asserts that the command fails with a message that has all these parts, and logs no writes. */
  void assertFails(BiConsumer<S, Step<E>> next, String... parts) {
    CommandHandlerOutcome outcome = attempt(next);
    String message = outcome.refusal().orElseThrow().getMessage();
    assertTrue(Stream.of(parts).allMatch(message::contains), message);
    assertEquals(0, outcome.writes().length);
  }

  String read(Replica<S> server, Function<S, ?> next) {
    query = next;
    return server.read(new Look());
  }

  /** Asserts what a query finds on the leader, on the follower, and on a server that has restored a snapshot. */
  void assertEverywhere(String expected, Function<S, ?> next) {
    List.of(leader, follower, follower.restored()).forEach(server -> assertEquals(expected, read(server, next)));
  }

  static String text(CommandHandlerOutcome outcome) {
    return new String(outcome.writes(), StandardCharsets.UTF_8);
  }
}
