package io.rafty.vertx.testkit;

import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import io.rafty.vertx.service.internal.loop.ConsumerRun;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.loop.IndexStatus;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.rafty.vertx.service.internal.loop.SchemaStatus;
import io.rafty.vertx.service.internal.loop.ServiceSummary;
import io.rafty.vertx.service.internal.loop.TimerStatus;
import io.rafty.vertx.service.internal.loop.TransactionalMachine;
import io.rafty.vertx.service.internal.loop.UnreadableData;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a service of {@code Service.create}. Its handlers run once, so there are no results to compare, and
 * they need not be deterministic.
 */
sealed class SimulatedService extends SimulatedStateMachine implements TransactionalMachine permits RehearsedService {

  private static final Buffer NO_COMMAND = Buffer.buffer(PendingBackgroundWork.NO_COMMAND);

  private final Simulation simulation;
  /**
   * The status is cached, because the node needs it in each turn, and each call waits for another thread. The node
   * calls {@link #incompatibility} whenever the status may have changed.
   */
  private @Nullable SchemaStatus schemaStatus;

  SimulatedService(Simulation simulation, SimEnv env, StateMachineUnderTest machine, RandomGenerator random) {
    super(simulation, env, machine, random);
    this.simulation = simulation;
  }

  <T> T get(String method, Function<TransactionalMachine, T> call) {
    return simulation.watching(() -> machine().get(method, own -> call.apply((TransactionalMachine) own)));
  }

  void run(String method, Consumer<TransactionalMachine> call) {
    get(method, own -> {
      call.accept(own);
      return true;
    });
  }

  @Override
  public void attach() {
    run("attach()", TransactionalMachine::attach);
    if (simulation.host().options().isReportLikelyMistakes()) {
      detectLikelyMistakes();
    }
  }

  @Override
  public boolean hasOwnWork(long clusterMillis, long arrivedAt) {
    return get("the timers", own -> own.hasOwnWork(clusterMillis, arrivedAt));
  }

  @Override
  public CommandHandlerOutcome evaluate(long clusterMillis, Optional<Buffer> command, int maxBytes,
                                        BooleanSupplier hasTime) {
    CommandHandlerOutcome outcome = get("a handler", own -> own.evaluate(clusterMillis, command, maxBytes, hasTime));
    if (command.filter(bytes -> !bytes.equals(NO_COMMAND)).isPresent() && outcome.refusal().isEmpty()
      && outcome.rejection().isEmpty()) {
      history().accepted(machine().name());
    }
    outcome.bug()
      .ifPresent(bug -> simulation.handlerFailed(DetectedBug.of("On " + machine().server() + ", the handler of "
      + bug.command() + " has failed: " + bug.cause() + command.map(bytes -> "\nIt got the command "
        + history().command(machine().name(), 0, 0, 0, bytes).input() + ".").orElse("")
      + "\nNothing was changed, and " + (outcome.rejection().isPresent() ? "its timer is kept"
        : "its caller gets the status 500") + ". To reject a command, throw a CommandFailedException.", bug.cause())));
    if (machine().reached() < version()) {
      simulation.missingGuards().addAll(missingGuards());
    }
    outcome.warnings().stream().findFirst()
      .filter(any -> simulation.host().options().isReportLikelyMistakes())
      .ifPresent(mistake -> simulation.reportBug(DetectedBug.of("On " + machine().server() + ", " + mistake.message()
        + ".\nIf that is intended, call TestOptions.setReportLikelyMistakes(false).")));
    return outcome;
  }

  @Override
  public void endBatch() {
    run("the end of a batch", TransactionalMachine::endBatch);
  }

  @Override
  public int uncommittedTransactions() {
    return get("the uncommitted transactions", TransactionalMachine::uncommittedTransactions);
  }

  @Override
  public boolean hasUncommittedWrites() {
    return get("the uncommitted writes", TransactionalMachine::hasUncommittedWrites);
  }

  @Override
  public void discardUncommitted() {
    run("undoing the uncommitted writes", TransactionalMachine::discardUncommitted);
  }

  @Override
  public void applyWrites(long clusterMillis, byte[] writes, boolean distinctKeys) {
    simulation.saw(clusterMillis);
    run("applying the writes of a command", own -> own.applyWrites(clusterMillis, writes, distinctKeys));
  }

  @Override
  public void useLimits(HandlerLimits limits) {
    run("useLimits()", own -> own.useLimits(limits));
  }

  @Override
  public long heapBytes() {
    return get("the size of the state", TransactionalMachine::heapBytes);
  }

  @Override
  public boolean releaseDeleted() {
    return get("releasing deleted data", TransactionalMachine::releaseDeleted);
  }

  @Override
  public TimerStatus timerStatus(long clusterMillis) {
    return get("the status of the timers", own -> own.timerStatus(clusterMillis));
  }

  @Override
  public void interruptConsumer(String consumer) {
    run("interrupting a consumer", own -> own.interruptConsumer(consumer));
  }

  @Override
  public JsonObject schema() {
    return get("the schema", TransactionalMachine::schema);
  }

  @Override
  public void applyUpgradeRecord(JsonObject schema) {
    run("the comparison of schemas", own -> own.applyUpgradeRecord(schema));
  }

  @Override
  public void caughtUp() {
    run("the comparison of schemas", TransactionalMachine::caughtUp);
  }

  @Override
  public boolean hasFinishedMigration(int version, Optional<Buffer> writes) {
    return get("the search for a migration", own -> own.hasFinishedMigration(version, writes));
  }

  @Override
  public Optional<IncompatibleCodeException> incompatibility() {
    schemaStatus = null;
    return schemaStatus().conflict();
  }

  @Override
  public SchemaStatus schemaStatus() {
    if (schemaStatus == null) {
      schemaStatus = get("the comparison of schemas", TransactionalMachine::schemaStatus);
    }
    return schemaStatus;
  }

  @Override
  public UnreadableData findUnreadable(BooleanSupplier hasTime) {
    UnreadableData data = get("reading the timers and events", own -> own.findUnreadable(hasTime));
    data.found().ifPresent(found -> simulation.handlerFailed(DetectedBug.of("On " + machine().server() + ", "
      + found.getMessage() + ".", found)));
    return data;
  }

  @Override
  public Optional<String> locateUnreadableValue() {
    return get("the search for an unreadable value", TransactionalMachine::locateUnreadableValue);
  }

  @Override
  public ServiceSummary summary() {
    return get("counting the entries", TransactionalMachine::summary);
  }

  @Override
  public IndexStatus maintainIndexes(BooleanSupplier mayBuild) {
    IndexStatus status = get("the indexes", own -> own.maintainIndexes(mayBuild));
    status.problem().ifPresent(problem -> simulation.handlerFailed(DetectedBug.of("On " + machine().server() + ", "
      + problem.getMessage() + ".", problem)));
    return status;
  }

  @Override
  public List<String> missingGuards() {
    return get("the rejected handlers", TransactionalMachine::missingGuards);
  }

  @Override
  public List<String> warnings() {
    return get("warnings()", TransactionalMachine::warnings);
  }

  @Override
  public void detectLikelyMistakes() {
    run("detectLikelyMistakes()", TransactionalMachine::detectLikelyMistakes);
  }

  @Override
  public void useClusterId(Supplier<String> clusterId) {
    run("useClusterId()", own -> own.useClusterId(clusterId));
  }

  @Override
  public String clusterOfEvent(long number) {
    return get("the key of an event", own -> own.clusterOfEvent(number));
  }

  @Override
  public PendingBackgroundWork backgroundWork(long clusterMillis) {
    return get("the consumers and migrations", own -> own.backgroundWork(clusterMillis));
  }

  @Override
  public Future<?> consume(String consumer, ConsumerRun run) {
    return callConsumer(consumer, run, own -> ((TransactionalMachine) own).consume(consumer, run));
  }

  @Override
  public void consumed(String consumer, long number) {
    run("the position of a consumer", own -> own.consumed(consumer, number));
  }

  @Override
  public void allowConversion(boolean allowed) {
    run("allowConversion()", own -> own.allowConversion(allowed));
  }

  @Override
  public boolean hasConverted() {
    return get("hasConverted()", own -> own.hasConverted());
  }
}
