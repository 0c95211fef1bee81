package io.rafty.vertx.explore;

import io.rafty.vertx.explore.Action.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The initial states of explorations: what has happened to a cluster before. */
enum Beginning {

  /** All servers run, and none knows a cluster. */
  NOTHING,
  /** The cluster is founded. Nobody leads. */
  FOUNDED,
  /** Server 1 leads, and all servers have its first entry. */
  LED,
  /** Server 1 leads. The last server has lost its disk and runs again, and no other server has noticed. */
  EMPTIED,
  /** The last server was replaced by one with an empty disk, which votes again. The old machine is put aside. */
  REPLACED,
  /**
   * Server 1 leads and has added the last server, which had lost its disk, as a learner. Then server 1 was cut off.
   * Server 2 was elected, made that learner a voter again, and replicated a command to three servers. Now the last
   * server has lost its disk once more, and asks all others to join. Server 1 knows nothing of all this.
   */
  DEPOSED,
  /** Server 1 leads and is about to remove the last server: only its own memory has the change. */
  CHANGING,
  /**
   * The last server has acknowledged a command, and lost its disk. Server 1 leads and has added it again, empty. The
   * acknowledgement is still in flight.
   */
  OVERTAKEN,
  /**
   * The cluster is deleted while a command is in flight, and the last server has not heard of that. Server 1 has begun
   * to found a new one without it.
   */
  DELETED;

  private static final int ROUNDS = 3;

  List<Action> actions(int servers) {
    List<Action> actions = new ArrayList<>();
    each(Kind.START, servers, actions);
    if (this == NOTHING) {
      return actions;
    }
    for (int round = 0; round < ROUNDS; round++) {
      each(Kind.TIMEOUT, servers, actions);
      actions.add(Action.of(Kind.SETTLE));
    }
    if (this != FOUNDED) {
      actions.addAll(List.of(Action.of(Kind.TIMEOUT, 1), Action.of(Kind.SETTLE), Action.of(Kind.TIMEOUT, 1),
        Action.of(Kind.SETTLE)));
    }
    actions.addAll(switch (this) {
      case EMPTIED -> List.of(Action.of(Kind.WIPE, servers), Action.of(Kind.START, servers));
      case REPLACED -> replaced(servers);
      case DEPOSED -> deposed(servers);
      case CHANGING -> List.of(Action.of(Kind.REMOVE, 1, servers));
      case OVERTAKEN -> List.of(Action.of(Kind.PROPOSE, 1), Action.of(Kind.DELIVER, servers),
        Action.of(Kind.PERSIST, servers), Action.of(Kind.WIPE, servers), Action.of(Kind.START, servers),
        Action.of(Kind.PAUSE, 1), Action.of(Kind.TIMEOUT, servers), Action.of(Kind.SETTLE),
        Action.of(Kind.TIMEOUT, servers), Action.of(Kind.SETTLE), Action.of(Kind.TIMEOUT, servers),
        Action.of(Kind.SETTLE));
      case DELETED -> deleted(servers);
      default -> List.of();
    });
    return actions;
  }

  /** The leader adds a server with the same id once it has not heard from the old one for long enough. */
  private static List<Action> replaced(int last) {
    List<Action> actions = new ArrayList<>(List.of(Action.of(Kind.REPLACE, last), Action.of(Kind.START, last),
      Action.of(Kind.PAUSE, 1)));
    for (int round = 0; round < 2 * ROUNDS; round++) {
      actions.addAll(List.of(Action.of(Kind.TIMEOUT, last), Action.of(Kind.SETTLE), Action.of(Kind.TIMEOUT, 1),
        Action.of(Kind.SETTLE)));
    }
    return actions;
  }

  private static List<Action> deposed(int last) {
    List<Action> actions = new ArrayList<>(List.of(Action.of(Kind.WIPE, last), Action.of(Kind.START, last),
      Action.of(Kind.PAUSE, 1), Action.of(Kind.TIMEOUT, last), Action.of(Kind.SETTLE), Action.of(Kind.TIMEOUT, last),
      Action.of(Kind.SETTLE), Action.of(Kind.TIMEOUT, 1), Action.of(Kind.SETTLE)));
    for (int round = 0; round <= ROUNDS; round++) {
      actions.addAll(List.of(Action.of(Kind.TIMEOUT, 2), Action.settle(IntStream.rangeClosed(2, last))));
    }
    actions.addAll(List.of(Action.of(Kind.PROPOSE, 2), Action.settle(IntStream.of(2, 3, last)),
      Action.of(Kind.WIPE, last), Action.of(Kind.START, last), Action.of(Kind.TIMEOUT, last)));
    return actions;
  }

  private static List<Action> deleted(int last) {
    List<Action> actions = new ArrayList<>(List.of(Action.of(Kind.PROPOSE, 1)));
    each(Kind.DELETE, last - 1, actions);
    Action settle = Action.settle(IntStream.range(1, last));
    actions.addAll(List.of(settle, Action.of(Kind.TIMEOUT, 1), settle));
    return actions;
  }

  private static void each(Kind kind, int servers, List<Action> actions) {
    Stream.iterate(1, number -> number <= servers, number -> number + 1).map(number -> Action.of(kind, number))
      .forEach(actions::add);
  }
}
