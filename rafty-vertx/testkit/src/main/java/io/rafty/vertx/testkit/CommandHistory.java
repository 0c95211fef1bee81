package io.rafty.vertx.testkit;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Records the commands that were applied in a run, with the first response to each. Every later response from the same
 * version must be identical.
 */
final class CommandHistory {

  private record Applied(LoggedCommand command, StateMachineResponse response, String server, int version,
                         String origin) {
  }

  private record Key(long index, int version) {
  }

  private final SortedMap<Long, Applied> applied = new TreeMap<>();
  private final Map<Key, Applied> byVersion = new HashMap<>();
  private final Map<CommandOrQuery, CommandOrQuery> labelled = new HashMap<>();
  private final List<Long> resumptions = new ArrayList<>();
  private final Set<String> withTransactions = new HashSet<>();
  private final Map<String, Long> synced = new HashMap<>();

  /** Remembers the label of a command, because the command will come back from the log as plain bytes. */
  void sending(CommandOrQuery command) {
    labelled.put(CommandOrQuery.of(command.machine(), command.bytes()), command);
  }

  LoggedCommand command(String machine, long index, long clusterMillis, int reached, Buffer bytes) {
    CommandOrQuery plain = CommandOrQuery.of(machine, bytes);
    return new LoggedCommand(index, clusterMillis, reached, labelled.getOrDefault(plain, plain));
  }

  /** Records and compares a server's responses; {@code origin} describes how that server obtained its state. */
  void applied(List<CommandInProgress> batch, String server, int version, String origin) {
    batch.forEach(each -> applied(new Applied(each.command(), each.response(), server, version, origin)));
  }

  /**
   * Compares a response with earlier responses to the same entry. Another version may return a different result, but
   * must reject the same commands.
   */
  private void applied(Applied now) {
    Applied any = applied.computeIfAbsent(now.command.index(), index -> now);
    Applied same = byVersion.computeIfAbsent(new Key(now.command.index(), now.version), key -> now);
    compare(any.response.refused() == now.response.refused() ? same : any, now.command, now.response, now.server,
      now.origin);
  }

  private static void compare(Applied first, LoggedCommand command, StateMachineResponse response, String server,
                              String origin) {
    if (!first.response.equals(response)) {
      String second = server.equals(first.server) ? server + " after its restart" : server;
      throw DetectedBug.difference(command.input().machine(), "Replicas differ in the result of " + command
        + first.response.beside(first.server, response, second)
        + "\n  " + first.server + " " + first.origin + "; " + second + " " + origin + ".");
    }
  }

  /** Records that the handler of a transactional service has accepted a command. */
  void accepted(String machine) {
    withTransactions.add(machine);
  }

  /** True if the state machine has accepted any command. */
  boolean hasAccepted(String machine) {
    return withTransactions.contains(machine) || applied.values().stream()
      .anyMatch(each -> each.command.input().machine().equals(machine) && !each.response.refused());
  }

  /** Records that a database has synced all entries up to {@code index}. */
  void synced(StateMachineUnderTest machine, long index) {
    synced.put(machine.server() + "/" + machine.name(), index);
  }

  /** Checks that a reopened database still has everything that it had synced. */
  void opened(StateMachineUnderTest machine, long index) {
    long promised = synced.getOrDefault(machine.server() + "/" + machine.name(), 0L);
    if (index < promised) {
      throw DetectedBug.of(machine.describe("open()") + " has returned " + index
        + " after a crash, but sync() had returned"
        + " " + promised + " before it. sync() must write all changes and their index to the files, since the node then"
        + " deletes those entries from its log. Data that only close() writes is lost in a crash.");
    }
  }

  /** Records that a server has loaded the state after that entry, from a snapshot or from its folder. */
  void resumedAt(long index) {
    resumptions.add(0, index);
  }

  /** The indexes passed to {@link #resumedAt}, latest first. */
  List<Long> resumptions() {
    return List.copyOf(resumptions);
  }

  List<LoggedCommand> commands(String machine) {
    return applied.values().stream().map(Applied::command)
      .filter(command -> command.input().machine().equals(machine)).toList();
  }
}
