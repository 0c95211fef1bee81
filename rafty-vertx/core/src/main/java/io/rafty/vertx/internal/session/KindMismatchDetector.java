package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.spi.WrongStateMachineKindException;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Detects servers that disagree on whether a state machine uses {@code Service.create}. A joining server lists such
 * state machines after its application name, and each leader lists them in the first entry of its term.
 */
public final class KindMismatchDetector {

  private static final String SEPARATOR = "\nService.create:";

  private final Machines machines;

  KindMismatchDetector(Machines machines) {
    this.machines = machines;
  }

  /**
   * Returns what this server sends when it joins: the application name, followed by the names of its state machines
   * that use {@code Service.create}.
   */
  String introduction(String application) {
    return application + machines.transactional().keySet().stream().map(name -> SEPARATOR + name)
      .collect(Collectors.joining());
  }

  /**
   * Whether a new server may join. A rolling deployment may add a named state machine, as long as that is not in use
   * yet.
   */
  boolean accepts(String application, String introduction) {
    List<String> parts = List.of(introduction.split(SEPARATOR, -1));
    List<String> theirs = parts.subList(1, parts.size());
    return parts.get(0).equals(application) && machines.names().stream().allMatch(name ->
      machines.isTransactional(name) == theirs.contains(name)
        || (!name.isEmpty() && machines.isTransactional(name) && machines.get(name).lastTransaction() == 0));
  }

  /**
   * Checks some state machines of {@code Service.create} against the first entry of a term.
   *
   * @return the services that the leader of that term did not have
   * @throws WrongStateMachineKindException if the leader had another kind of state machine under such a name
   */
  public List<String> check(List<String> names, LogEntry first) {
    JsonObject entryData = CommandVersionCheck.read(FormatSwitch.noteIn(first).orElseGet(Buffer::buffer));
    List<String> known = names.stream().filter(name -> lists(entryData, CommandVersionCheck.CHECKED, name))
      .toList();
    for (String name : known) {
      if (!lists(entryData, CommandVersionCheck.TRANSACTIONAL, name)) {
        throw machines.get(name).wrongKind();
      }
    }
    return names.stream().filter(name -> !known.contains(name)).toList();
  }

  private static boolean lists(JsonObject entryData, String field, String name) {
    return entryData.getValue(field) instanceof JsonArray names && names.contains(name);
  }
}
