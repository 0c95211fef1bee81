package io.rafty.vertx.examples.recipes;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.vertx.core.Vertx;
import java.time.Duration;

/**
 * A timer of a service that fires once an hour, however many servers start it, and however often.
 *
 * <p>The first {@code Start} runs the first round immediately. A later {@code Start} replaces the timer with a timer
 * for the same time, so a restart neither repeats nor postpones a round. For work that blocks or has side effects, use
 * a periodic job instead.
 */
final class RepeatingTimer {

  record Rounds() implements Query<Long> { }

  // tag::timer[]
  record Game(Cell<Long> round, Cell<Long> nextRoundAt) { }

  record Start() implements Command<Boolean> { }

  record NextRound() implements Command<Boolean> { }

  static final Duration PERIOD = Duration.ofHours(1);

  static final Service<Game, Void> GAME = Service.create("game", Game.class)
    .command(Start.class, (game, start, step) ->
      step.schedule("round", Duration.ofMillis(game.nextRoundAt().get() - step.clusterMillis()), new NextRound()))
    .command(NextRound.class, (game, next, step) -> {
      game.round().set(game.round().get() + 1);
      game.nextRoundAt().set(step.clusterMillis() + PERIOD.toMillis());
      return step.schedule("round", PERIOD, next);
    });

  /** Every server calls this when it starts. It tries again until the cluster has a leader. */
  static void start(Vertx vertx, RaftNode node) {
    GAME.on(node).request(new Start()).onFailure(failure -> vertx.setTimer(1_000, timer -> start(vertx, node)));
  }
  // end::timer[]

  static final Service<Game, Void> WITH_QUERY = GAME.query(Rounds.class, (game, rounds, now) -> game.round().get());

  private RepeatingTimer() {
  }
}
