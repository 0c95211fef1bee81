package io.rafty.vertx.sim;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Checks that no command takes effect after a later command of the same caller, whatever the caller was told. */
public final class CallerOrder {

  /** The name of the invariant. */
  public static final String NAME = "order of a caller";

  private final Map<Integer, String> callers = new HashMap<>();
  private final Map<String, Integer> latest = new HashMap<>();

  /** The caller of the commands that a server sends now; empty if it has no sessions, and thus no order. */
  static Optional<String> callerOn(SimServer server) {
    return server.options().getSessionTimeout() == 0 ? Optional.empty()
      : Optional.of("process " + server.lives() + " of " + server.id() + " as " + server.serverId());
  }

  /** Records a command. Each command has a higher number than the commands that were sent before. */
  void sent(String caller, int number) {
    callers.put(number, caller);
  }

  /** Must be called once for each command that takes effect, in the order of the log. */
  void tookEffect(int number) {
    String caller = callers.get(number);
    Integer before = caller == null ? null : latest.put(caller, number);
    if (before != null && before > number) {
      throw new Violation(NAME, "command " + number + " of " + caller + " takes effect after its command " + before);
    }
  }
}
