package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.rafty.vertx.shared.internal.jobs.JobThreads;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Servers with periodic jobs on one state machine, in virtual time. Each server has a wall clock of its own. */
final class JobServers {

  static final String JOB = "job";
  static final long LEASE_MILLIS = SharedDataOptions.DEFAULT_LEASE_MILLIS;
  static final Instant START = Instant.parse("2030-01-01T00:00:30Z");
  static final Job QUICK = run -> Future.succeededFuture();

  /** A run, with the virtual time at which it has begun. */
  record Begun(String server, long millis, JobRun run) {
  }

  final SharedStateMachine machine = SharedStateMachine.create();
  final List<Begun> runs = new ArrayList<>();
  final List<Command> commands = new ArrayList<>();
  final List<String> logged = new ArrayList<>();
  private final PassingTime clock = new PassingTime();
  private long alarmAt = -1;
  private long skippedMillis;

  Server start(String name) {
    return new Server(name, Duration.ZERO);
  }

  Server start(String name, Duration clockError) {
    return new Server(name, clockError);
  }

  long now() {
    return clock.now();
  }

  void pass(long millis) {
    clock.pass(millis);
  }

  /** Advances only the wall clocks, which is faster than letting that much time pass. */
  void skip(Duration time) {
    skippedMillis += time.toMillis();
  }

  /** Lets time pass until a call has ended, and returns its result. */
  <T> T await(Future<T> call) {
    for (int millis = 0; !call.isComplete(); millis++) {
      assertTrue(millis < 1_000, "the call does not end");
      clock.pass(1);
    }
    return call.await();
  }

  /** The time of each run, in whole seconds. */
  List<Long> runSeconds() {
    return runs.stream().map(begun -> begun.millis() / 1_000).toList();
  }

  /** The instants of the runs, in minutes after the midnight before {@link #START}. */
  List<Long> runMinutes() {
    return runs.stream().flatMap(begun -> begun.run().scheduledAt().stream())
      .map(instant -> Duration.between(START.minusSeconds(30), instant).toMinutes()).toList();
  }

  /** Writes an entry of a map directly, as a server of another release might. */
  void put(String map, String key, Buffer value) {
    apply(new Command.Put(map, key, Condition.ANY, 0, 0, value).encode());
  }

  /** Applies a command, and then applies the alarms of the state machine as a leader would. */
  Future<Buffer> apply(Buffer command) {
    Future<Buffer> reply = machine.apply(0, clock.now(), command);
    machine.nextAlarm().filter(alarm -> alarm.clusterMillis() != alarmAt).ifPresent(alarm -> {
      alarmAt = alarm.clusterMillis();
      clock.schedule(alarmAt - clock.now(), () -> {
        if (alarmAt == alarm.clusterMillis()) {
          apply(alarm.command());
        }
      });
    });
    return reply;
  }

  final class Server implements Env {

    final RaftSharedData shared;
    /** Runs the job at once, and counts the interrupts. */
    JobThreads threads = (thread, work) -> {
      work.run();
      return () -> this.interrupts++;
    };
    Duration clockError;
    int interrupts;
    /** While this is true, the server gets no answers from the shared data. */
    boolean cutOff;
    private final String name;
    private boolean dead;

    private Server(String name, Duration clockError) {
      this.name = name;
      this.clockError = clockError;
      NodeState state = new NodeState(name, Role.FOLLOWER, 1, Optional.empty(), Optional.of(name), 0, 0, 0, 0,
        Configuration.NONE, true, "");
      RaftNode node = (RaftNode) Proxy.newProxyInstance(RaftNode.class.getClassLoader(),
        new Class<?>[] {RaftNode.class}, (proxy, method, arguments) -> switch (method.getName()) {
          case "request" -> soon(() -> {
            commands.add(Command.decode((Buffer) arguments[0]));
            return apply((Buffer) arguments[0]);
          });
          case "read", "readLocal" -> soon(() -> machine.query((Buffer) arguments[0]));
          case "node" -> proxy;
          case "state" -> state;
          default -> throw new UnsupportedOperationException(method.getName());
        });
      this.shared = RaftSharedData.acrossNodes(this, () -> node, new SharedDataOptions());
    }

    private Future<Buffer> soon(Supplier<Future<Buffer>> answer) {
      return nextTurn().compose(sent -> answer.get()).compose(reply -> nextTurn().map(reply));
    }

    private Future<Void> nextTurn() {
      return Future.future(turn -> execute(() -> turn.handle(!cutOff ? Future.succeededFuture()
        : Future.failedFuture(new RejectedException(RejectedException.Reason.NO_LEADER, "cut off")))));
    }

    PeriodicJob every(Duration period, Job job) {
      return shared.start(new JobDefinition(JOB, period, recording(job), threads));
    }

    PeriodicJob every(Duration period, Duration timeLimit, Job job) {
      return shared.start(new JobDefinition(JOB, period, recording(job), threads).withTimeLimit(timeLimit));
    }

    PeriodicJob every(JobSchedule schedule, Job job) {
      return shared.start(new JobDefinition(JOB, schedule, recording(job), threads));
    }

    private Job recording(Job job) {
      return run -> {
        runs.add(new Begun(name, clock.now(), run));
        return job.run(run);
      };
    }

    JobControl job() {
      return shared.job(JOB);
    }

    JobStatus status() {
      return await(job().status());
    }

    void kill() {
      dead = true;
    }

    @Override
    public long now() {
      return clock.now();
    }

    @Override
    public long wallClock() {
      return START.plus(clockError).toEpochMilli() + skippedMillis + clock.now();
    }

    @Override
    public boolean inContext() {
      return true;
    }

    @Override
    public void execute(Runnable task) {
      schedule(0, task);
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
      boolean[] cancelled = {false};
      clock.schedule(delayMillis, () -> {
        if (!dead && !cancelled[0]) {
          task.run();
        }
      });
      return () -> cancelled[0] = true;
    }

    @Override
    public RandomGenerator random() {
      return clock.random();
    }

    @Override
    public void log(Level level, String line, Optional<Throwable> cause) {
      logged.add(line);
    }
  }
}
