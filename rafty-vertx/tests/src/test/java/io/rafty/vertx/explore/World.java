package io.rafty.vertx.explore;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.explore.Action.Kind;
import io.rafty.vertx.internal.storage.entries.EntryPayload;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Some machines, the messages in flight between them, and the machine behind each address. */
final class World {

  /** Executes the steps of machines, or returns cached results. */
  interface Steps {

    /** The result of {@code step}. The name identifies the step among all steps of the machine. */
    Machine.Step take(Machine from, Object name, Function<Machine, Machine.Step> step);
  }

  /** Executes each step, without a cache. */
  static final Steps PLAIN = (from, name, step) -> step.apply(from);

  private static final int SETTLED = 10_000;

  private final Steps steps;
  private final int servers;
  private int lives;
  private History history = History.NONE;
  private List<Verdict> verdicts = new ArrayList<>();

  /** The first entry of the cluster that is deleted. All others share the history, so only one of them may lead. */
  private Optional<LogEntry> deleted = Optional.empty();

  /** These arrays are replaced, never modified, so that worlds can share them. */
  private Machine[] machines;
  private int[] places;
  private Flight[] flights = {};
  /** The messages that are stuck. Only the fuzzer needs them, so they are not part of the fingerprint. */
  private List<Flight> delayed = List.of();

  /** A world of empty machines. Each server will know the addresses of all. */
  World(int servers, Steps steps) {
    this.steps = steps;
    this.servers = servers;
    this.lives = servers;
    this.places = IntStream.rangeClosed(0, 2 * servers).toArray();
    this.machines = IntStream.rangeClosed(1, servers).mapToObj(number ->
      new Machine(number, new Life(Integer.toString(number), number), 0, Disk.EMPTY, Map.of())).toArray(Machine[]::new);
  }

  /** A copy of a world, to follow another path from here. */
  World(World from) {
    this.steps = from.steps;
    this.servers = from.servers;
    this.lives = from.lives;
    this.history = from.history;
    this.deleted = from.deleted;
    this.machines = from.machines;
    this.places = from.places;
    this.flights = from.flights;
    this.delayed = from.delayed;
  }

  List<Flight> flights() {
    return Arrays.asList(flights);
  }

  List<Machine> machines() {
    return Arrays.asList(machines);
  }

  Machine machine(int number) {
    return machines[number - 1];
  }

  /** The verdict of one of these judges on the last action, if any. */
  Optional<Verdict> verdict(Set<Judge> judges) {
    for (Verdict verdict : verdicts) {
      if (judges.contains(verdict.judge())) {
        return Optional.of(verdict);
      }
    }
    return Optional.empty();
  }

  /** Executes an action. False if it is not possible now, and then nothing has changed. */
  boolean act(Action action) {
    verdicts = new ArrayList<>();
    if (action.machine() > machines.length) {
      return false;
    }
    int number = action.machine();
    boolean runs = number > 0 && machine(number).runs();
    boolean leads = runs && machine(number).leads();
    return switch (action.kind()) {
      case DELIVER -> action.flight().map(flight -> deliver(flight, false)).orElseGet(() -> deliverTo(number));
      case REPEAT -> deliver(action.flight().orElseThrow(), true);
      case LOSE -> lose(action.flight().orElseThrow());
      case PERSIST -> runs && persist(number);
      case CRASH -> runs && action.other() <= machine(number).writing().map(Disk::parts).orElse(0)
        && take(number, action, from -> from.crash(action.other()));
      case START, GREET -> !runs && start(number, action.kind() == Kind.GREET, action.other());
      case LEAVE -> runs && input(action, process -> process.core().members().leave(process.now()));
      case WIPE -> isSpare(number) && wipe(number);
      case DELETE -> delete(number);
      case REPLACE -> isSpare(number) && replace(number);
      case TIMEOUT -> runs && input(action, Process::timeout);
      case CAMPAIGN -> runs && !leads && campaign(action);
      case PAUSE -> runs && input(action, Process::pause);
      case PROPOSE -> leads && input(action, process -> {
        process.core().admit();
        process.core().propose(process.now(), List.of(EntryPayload.of(Buffer.buffer("x" + number))));
      });
      case READ -> leads && read(action);
      case DELAY -> delay(number, action.other());
      case RELEASE -> release(number);
      case REMOVE -> leads && input(action, process ->
        process.core().receive(process.now(), 0, CommandRequest.Kind.CHANGE,
          MembershipChange.NONE.removing(Integer.toString(action.other())).toJson().toBuffer()));
      case CHANGE -> leads && action.other() < servers && input(action, process -> process.core().receive(process.now(),
        0, CommandRequest.Kind.CHANGE, Shapes.change(process.core().state().configuration(), action.other())));
      case SNAPSHOT -> runs && number != action.other() && action.other() <= machines.length
        && machine(action.other()).leads() && snapshot(number, machine(action.other()));
      case INSTALL -> runs && input(action, Process::installed);
      case YIELD -> leads && input(action, process -> process.core().receive(process.now(), 0,
        CommandRequest.Kind.TRANSFER, Buffer.buffer(Integer.toString(action.other()))));
      case SWAP -> number != action.other() && swap(number, action.other());
      case SETTLE -> settle(action.other() == 0 ? ~0 : action.other(), () -> false);
      case ELECT -> runs && !leads && campaign(action) && settle(~0, () -> machine(number).leads());
    };
  }

  private boolean read(Action action) {
    long applied = history.committed().size();
    return take(action.machine(), List.of(action, applied), from -> from.after(process -> process.read(applied)));
  }

  private boolean delay(int sender, int receiver) {
    List<Flight> stuck = flights().stream().filter(flight -> flight.sender() == sender
      && receiver(flight).filter(to -> to.number() == receiver).isPresent()).toList();
    stuck.forEach(this::remove);
    delayed = Stream.concat(delayed.stream(), stuck.stream()).toList();
    return !stuck.isEmpty();
  }

  private boolean release(int sender) {
    List<Flight> released = delayed.stream().filter(flight -> flight.sender() == sender).toList();
    delayed = delayed.stream().filter(flight -> flight.sender() != sender).toList();
    released.forEach(this::send);
    return !released.isEmpty();
  }

  private boolean snapshot(int number, Machine leader) {
    List<LogEntry> entries = List.copyOf(leader.log().subList(0, (int) leader.applied()));
    return !entries.isEmpty() && Shapes.install(leader, machine(number).life().id()).filter(whole -> take(number,
      List.of(whole, entries), from -> from.after(process -> process.snapshot(whole, entries)))).isPresent();
  }

  private boolean input(Action action, Consumer<Process> input) {
    return take(action.machine(), action, from -> from.after(input));
  }

  /** Executes a step of a machine, lets the judges check it, and puts what it sends in flight. */
  private boolean take(int number, Object name, Function<Machine, Machine.Step> step) {
    Machine before = machine(number);
    Machine.Step taken = steps.take(before, name, step);
    Machine after = taken.after();
    if (after != before) {
      machines = machines.clone();
      machines[number - 1] = after;
      if (!isDeleted(after)) {
        history = history.after(before, after, deleted.isEmpty() ? machines()
          : machines().stream().filter(each -> !isDeleted(each)).toList(), verdicts);
      }
    }
    verdicts.addAll(taken.verdicts());
    if (before.runs() && !after.runs()) {
      keep(flight -> flight instanceof Flight.Request || awaited(flight));
    }
    taken.sent().forEach(this::send);
    return true;
  }

  private void send(Flight flight) {
    if ((flight instanceof Flight.Request || awaited(flight)) && !flights().contains(flight)) {
      flights = Arrays.copyOf(flights, flights.length + 1);
      flights[flights.length - 1] = flight;
    }
  }

  /** Keeps only the flights that meet a condition. */
  private void keep(Predicate<Flight> condition) {
    Flight[] kept = new Flight[flights.length];
    int count = 0;
    for (Flight flight : flights) {
      if (condition.test(flight)) {
        kept[count++] = flight;
      }
    }
    flights = count == flights.length ? flights : Arrays.copyOf(kept, count);
  }

  /** True if the process that has sent the request still runs. */
  private boolean awaited(Flight flight) {
    Machine asker = machine(flight.asked().machine());
    return asker.runs() && asker.boots() == flight.asked().boot();
  }

  private boolean deliver(Flight flight, boolean again) {
    Optional<Machine> to = receiver(flight);
    if (to.isPresent() && !again) {
      remove(flight);
    }
    return to.isPresent() && take(to.get().number(), flight, from -> from.after(flight instanceof Flight.Answer answer
      ? process -> process.receive(answer) : process -> process.receive(flight.asked())));
  }

  private boolean deliverTo(int number) {
    flights().stream().filter(flight -> flight instanceof Flight.Request
      && place(flight.asked().send().address()) == number).forEach(flight -> deliver(flight, false));
    return true;
  }

  /** The machine that a flight would reach now, if a server runs there. */
  Optional<Machine> receiver(Flight flight) {
    int number = flight instanceof Flight.Answer ? flight.asked().machine()
      : place(flight.asked().send().address());
    return Optional.of(number).filter(each -> each <= machines.length).map(this::machine).filter(Machine::runs);
  }

  /** The machine behind an address. There is none behind an empty address. */
  private int place(String address) {
    return address.isEmpty() ? Integer.MAX_VALUE : places[Integer.parseInt(address.substring(1))];
  }

  private void remove(Flight flight) {
    keep(each -> !each.equals(flight));
  }

  private boolean lose(Flight flight) {
    remove(flight);
    return !awaited(flight) || take(flight.asked().machine(), List.of(flight), from ->
      from.after(process -> process.lost(flight)));
  }

  private boolean persist(int number) {
    return machine(number).writing().isPresent() && input(Action.of(Kind.PERSIST, number), Process::persisted);
  }

  private static String address(int place) {
    return "a" + place;
  }

  private boolean start(int number, boolean greets, int placement) {
    int place = IntStream.range(1, places.length).filter(each -> places[each] == number).findFirst().orElseThrow();
    List<String> seeds = IntStream.rangeClosed(1, servers).mapToObj(World::address).toList();
    return take(number, List.of(place, greets, placement),
      from -> from.start(address(place), seeds, greets, placement));
  }

  /** True if another server has entries in its log: once the last log is lost, no rule can hold. */
  private boolean isSpare(int number) {
    return number <= servers && IntStream.rangeClosed(1, servers).anyMatch(other -> other != number
      && !machine(other).disk().entries().isEmpty());
  }

  private boolean wipe(int number) {
    int life = ++lives;
    return take(number, -life, from -> from.wipe(life));
  }

  private boolean delete(int number) {
    if (deleted.isEmpty() && !machine(number).log().isEmpty()) {
      deleted = Optional.of(machine(number).log().get(0));
      history = History.NONE;
    }
    return isDeleted(machine(number)) && wipe(number) && start(number, false, Action.VOUCHING);
  }

  boolean isDeleted(Machine machine) {
    return deleted.isPresent() && !machine.log().isEmpty() && machine.log().get(0).equals(deleted.get());
  }

  private boolean replace(int number) {
    int shelf = machines.length + 1;
    if (shelf >= places.length) {
      return false;
    }
    Machine old = steps.take(machine(number), List.of(shelf), from -> from.shelved(shelf)).after();
    machines = Stream.concat(Stream.of(machines), Stream.of(old)).toArray(Machine[]::new);
    return wipe(number);
  }

  private boolean swap(int one, int other) {
    places = Arrays.stream(places).map(each -> each == one ? other : each == other ? one : each).toArray();
    return true;
  }

  /** Pre-votes of servers whose disks are busy do not count, since these cannot answer at once. */
  private boolean campaign(Action action) {
    int number = action.machine();
    take(number, Action.of(Kind.TIMEOUT, number), from -> from.after(Process::timeout));
    for (Flight asked : flights()) {
      if (asked.asked().machine() == number && Shapes.preVote(asked.asked().send())) {
        if (receiver(asked).filter(voter -> voter.writing().isEmpty()).isPresent()) {
          deliver(asked, false);
          flights().stream().filter(answer -> answer instanceof Flight.Answer && answer.asked().equals(asked))
            .forEach(answer -> deliver(answer, false));
        }
        remove(asked);
      }
    }
    return true;
  }

  private boolean settle(int among, BooleanSupplier until) {
    for (int i = 0; i < SETTLED; i++) {
      if (until.getAsBoolean()) {
        return true;
      }
      Optional<Machine> writing = machines().stream().filter(each -> isAmong(each, among))
        .filter(each -> each.writing().isPresent()).findFirst();
      Optional<Flight> flight = flights().stream().filter(each -> isAmong(machine(each.sender()), among)
        && !isLate(each) && receiver(each).filter(to -> !isAmong(to, among)).isEmpty()).findFirst();
      if (writing.isPresent()) {
        persist(writing.get().number());
      } else if (flight.isEmpty()) {
        return true;
      } else if (!deliver(flight.get(), false)) {
        remove(flight.get());
      }
    }
    throw new IllegalStateException("the cluster never comes to rest: " + flights());
  }

  /** The answer of a disk that is lost stays in flight, so that it can arrive when a new one has taken its place. */
  private boolean isLate(Flight flight) {
    return flight instanceof Flight.Answer answer && !answer.from().equals(machine(answer.sender()).life());
  }

  private static boolean isAmong(Machine machine, int numbers) {
    return (numbers >>> machine.number() & 1) == 1;
  }

  /**
   * Drops answers that would change nothing, and messages of a term that all disks have passed (TLA+:
   * DropStaleResponse). Only with a cache of all steps: without it, equal states are different objects.
   */
  void forgetStale() {
    long term = Long.MAX_VALUE;
    for (Machine machine : machines) {
      term = Math.min(term, machine.disk().term());
    }
    long oldest = term;
    keep(flight -> flight instanceof Flight.Answer answer ? tells(answer)
      : Shapes.term(flight.asked().send()) >= oldest);
  }

  private boolean tells(Flight.Answer answer) {
    Machine asker = machine(answer.asked().machine());
    Machine.Step step = steps.take(asker, answer, from -> from.after(process -> process.receive(answer)));
    return step.after() != asker || !step.sent().isEmpty() || !step.verdicts().isEmpty();
  }

  /** The hash of this state. Its machines must have theirs already. */
  long fingerprint() {
    long sum = Fingerprint.mix(Arrays.hashCode(places)) + history.fingerprint();
    for (Machine machine : machines) {
      sum += Fingerprint.mix(machine.fingerprint());
    }
    for (Flight flight : flights) {
      sum += Fingerprint.mix(flight.number());
    }
    return sum;
  }
}
