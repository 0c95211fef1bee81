package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.Printable;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Query;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Finds jobs for operators: those with a record in the shared data, whichever servers run them, and those that this
 * server has started. Used on the context of the jobs.
 */
final class JobDirectory {

  private record Match(String machine, StateAccess access, String name) {
  }

  private final Map<String, StateAccess> machines = new TreeMap<>();
  private final Function<String, Map<String, MonitoredJob>> startedIn;

  /** {@code startedIn} gives the jobs that this server has started for a state machine, by name. */
  JobDirectory(Function<String, Map<String, MonitoredJob>> startedIn) {
    this.startedIn = startedIn;
  }

  void add(String machine, StateAccess access) {
    machines.put(machine, access);
  }

  /** All jobs, ordered by state machine and name. */
  Future<JsonObject> list() {
    List<Future<List<JsonObject>>> lists = machines.entrySet().stream()
      .map(machine -> list(machine.getKey(), machine.getValue())).toList();
    return Future.all(lists).map(all ->
      JsonObject.of("jobs", new JsonArray(lists.stream().flatMap(list -> list.result().stream()).toList())));
  }

  private Future<List<JsonObject>> list(String machine, StateAccess access) {
    Map<String, MonitoredJob> started = startedIn.apply(machine);
    Map<String, ListedJob> found = new TreeMap<>();
    started.forEach((name, job) ->
      found.put(name, new ListedJob(machine, name, JobRecord.EMPTY, Optional.empty(), Optional.of(job))));
    Function<Change, Future<?>> read = entry -> ListedJob.read(access, machine, nameOf(entry),
      JobRecord.of(entry.value()), Optional.ofNullable(started.get(nameOf(entry))))
      .map(job -> found.put(job.name(), job));
    return access.scan(new Query.Entries(JobRecordFormat.MAP, ""), page -> Future.all(page.stream().map(read).toList()))
      .map(revision -> found.values().stream().map(job -> job.toJson(access.env().wallClock())).toList());
  }

  private static String nameOf(Change entry) {
    return Bytes.ofKey(entry.key()).toString();
  }

  /** Changes the record of the only job with this name. */
  Future<JsonObject> control(Optional<String> machine, String name, UnaryOperator<JobRecord> change) {
    List<Future<List<Match>>> searches = new ArrayList<>();
    machines.forEach((each, access) -> {
      if (machine.orElse(each).equals(each)) {
        searches.add(find(each, access, name));
      }
    });
    return Future.all(searches).compose(all -> {
      Match job = onlyMatch(searches.stream().flatMap(search -> search.result().stream()).toList(), machine, name);
      boolean startedHere = startedIn.apply(job.machine()).containsKey(job.name());
      return new StoredJob(job.access(), job.name()).control(startedHere, change)
        .map(JsonObject.of("machine", job.machine(), "name", job.name(), "startedHere", startedHere));
    });
  }

  /** Invisible characters cannot be typed, so a name is also found in the escaped form in which it is shown. */
  private Future<List<Match>> find(String machine, StateAccess access, String name) {
    Set<String> names = new TreeSet<>(startedIn.apply(machine).keySet());
    return access.list(new Query.Keys(JobRecordFormat.MAP), entry -> names.add(nameOf(entry)))
      .map(revision -> names.stream().filter(known -> name.equals(names.contains(name) ? known : Printable.of(known)))
        .map(known -> new Match(machine, access, known)).toList());
  }

  private static Match onlyMatch(List<Match> matches, Optional<String> machine, String name) {
    if (matches.size() == 1) {
      return matches.get(0);
    }
    throw new RejectedException(RejectedException.Reason.INVALID_CHANGE, matches.isEmpty()
      ? "there is no " + JobDefinition.label(name)
        + machine.map(given -> " in the state machine '" + Printable.of(given) + "'").orElse("")
      : "the state machines " + matches.stream().map(match -> "'" + match.machine() + "'")
        .collect(Collectors.joining(" and ")) + " each have a " + JobDefinition.label(name)
        + ": choose one with --machine, or with the field 'machine' of the request");
  }
}
