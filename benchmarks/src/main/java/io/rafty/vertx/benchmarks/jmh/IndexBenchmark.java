package io.rafty.vertx.benchmarks.jmh;

import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.internal.loop.TransactionalMachine;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures what indexes cost the leader's thread. It runs only the state machine, without a log or a network. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(value = 1, jvmArgsAppend = {"-Xms2g", "-Xmx2g"})
public class IndexBenchmark {

  private static final int RECORDS_PER_COMMAND = 5000;
  private static final int CITIES = 1000;
  private static final int MAX_ENTRY_BYTES = 1 << 20;

  record User(String email, int city, long seen) {
  }

  record Users(Map<Integer, User> all) {
  }

  /** Saves a range of users. Each revision of a user has a different key in each index. */
  record Save(int first, int count, long revision) implements Command<Void> {
  }

  record FindById(int id) implements Query<Optional<User>> {
  }

  record FindByEmail(String email) implements Query<Optional<User>> {
  }

  private static final Index<Users, String, Integer, User> BY_EMAIL =
    Index.on("email", Users::all, User::email).unique();
  private static final List<Index<Users, ?, Integer, User>> INDEXES =
    List.of(BY_EMAIL, Index.on("city", Users::all, User::city), Index.on("seen", Users::all, User::seen));
  private static final Service<Users, Void> SERVICE = Service.create("users", Users.class)
    .command(Save.class, (users, save, step) -> {
      for (int id = save.first; id < save.first + save.count; id++) {
        users.all.put(id, new User(email(id, save.revision), (int) ((id + save.revision) % CITIES), save.revision));
      }
      return null;
    })
    .query(FindById.class, (users, find, now) -> Optional.ofNullable(users.all.get(find.id)))
    .query(FindByEmail.class, (users, find, now) -> BY_EMAIL.find(users, find.email).first());

  @Param({"100000", "1000000"})
  int records;
  @Param({"0", "1", "3"})
  int indexes;

  private final RandomGenerator random = new SplittableRandom(1);
  private TransactionalMachine machine = (TransactionalMachine) SERVICE.newMachine();
  private long revision;

  private static String email(int id, long revision) {
    return "user" + id + "." + revision + "@example.org";
  }

  /** Prepares the benchmark. This method is not measured. */
  @Setup
  public void fill() {
    Service<Users, Void> service = SERVICE;
    for (Index<Users, ?, Integer, User> index : INDEXES.subList(0, indexes)) {
      service = service.index(index);
    }
    machine = (TransactionalMachine) service.newMachine();
    machine.attach();
    for (int first = 0; first < records; first += RECORDS_PER_COMMAND) {
      commit(new Save(first, RECORDS_PER_COMMAND, 0));
    }
  }

  private byte[] commit(Save save) {
    CommandHandlerOutcome outcome =
      machine.evaluate(0, Optional.of(SERVICE.commands().encode(save)), MAX_ENTRY_BYTES, () -> true);
    if (outcome.refusal().isPresent() || outcome.rejection().isPresent()) {
      throw new IllegalStateException("the command has failed: " + outcome);
    }
    machine.endBatch();
    machine.applyWrites(0, outcome.writes(), true);
    return outcome.writes();
  }

  /** Replaces a random record, which changes its key in each index. */
  @Benchmark
  public byte[] write() {
    return commit(new Save(random.nextInt(records), 1, ++revision));
  }

  /** Finds a random record by the unique index or, without indexes, by the key of the map. */
  @Benchmark
  public Buffer lookup() {
    int id = random.nextInt(records);
    Query<?> query = indexes == 0 ? new FindById(id) : new FindByEmail(email(id, 0));
    return Objects.requireNonNull(machine.query(0, SERVICE.queries().encode(query)).result());
  }
}
