package io.rafty.vertx.session;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.transaction.ReplayingService;
import io.rafty.vertx.transaction.WrongKindException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Keeps servers apart that disagree on whether a state machine is that of {@code Service.create}. A new server names
 * such state machines after its application, and each leader in the first entry of its term.
 */
public final class MachineKindCheck {

  private static final String SEPARATOR = "\nService.create:";

  private final Machines machines;

  MachineKindCheck(Machines machines) {
    this.machines = machines;
  }

  /** The text with which a server of that application introduces itself. */
  String introduction(String application) {
    return application + machines.transactional().keySet().stream().map(name -> SEPARATOR + name)
      .collect(Collectors.joining());
  }

  /** Whether a new server may join. A rolling deploy may add a named state machine, until that is in use. */
  boolean accepts(String application, String introduction) {
    List<String> parts = List.of(introduction.split(SEPARATOR, -1));
    List<String> theirs = parts.subList(1, parts.size());
    return parts.get(0).equals(application) && machines.names().stream().allMatch(name ->
      machines.isTransactional(name) == theirs.contains(name)
        || (!name.isEmpty() && machines.isTransactional(name) && machines.get(name).lastTransaction() == 0));
  }

  /** The names of the state machines that are services of either kind. */
  public List<String> services() {
    return machines.names().stream()
      .filter(name -> machines.isTransactional(name) || machines.named(name) instanceof ReplayingService).toList();
  }

  /**
   * Compares the kinds of some services with the first entry of a term.
   *
   * @return those that the leader of that term did not have
   * @throws WrongKindException if it had one of the other kind
   */
  public List<String> check(List<String> names, LogEntry first) {
    JsonObject said = CommandCheck.read(first.type() == EntryType.NO_OP ? first.data() : Buffer.buffer());
    List<String> known = names.stream().filter(name -> lists(said, CommandCheck.CHECKED, name)).toList();
    for (String name : known) {
      if (lists(said, CommandCheck.TRANSACTIONAL, name) != machines.isTransactional(name)) {
        throw machines.get(name).wrongKind();
      }
    }
    return names.stream().filter(name -> !known.contains(name)).toList();
  }

  private static boolean lists(JsonObject said, String field, String name) {
    return said.getValue(field) instanceof JsonArray names && names.contains(name);
  }
}
