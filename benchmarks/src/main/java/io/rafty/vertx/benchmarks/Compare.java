package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.machine.Limits;
import io.rafty.vertx.benchmarks.machine.Machine;
import io.rafty.vertx.benchmarks.machine.Neighbours;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.machine.SlowSyncs;
import io.rafty.vertx.benchmarks.postgres.Postgres;
import io.rafty.vertx.benchmarks.report.Pages;
import io.rafty.vertx.benchmarks.report.Report;
import io.rafty.vertx.benchmarks.report.Results;
import io.rafty.vertx.benchmarks.servers.Etcd;
import io.rafty.vertx.benchmarks.servers.Example;
import io.rafty.vertx.benchmarks.servers.Product;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The comparison, in parts that each keep their results in a file. In a round of a part the contenders take turns, and
 * every other round reverses their order, so that a machine whose speed drifts affects all alike.
 */
final class Compare {

  private static final List<String> MAIN = List.of("durable", "all-servers", "slow-syncs", "service", "transfers",
    "distant", "overload", "failover", "groups", "http", "client", "start", "idle");
  /** "goals" is another name of "main", which scripts may use. */
  private static final Map<String, List<String>> SETS = Map.of("main", MAIN, "goals", MAIN);
  private static final List<String> WITH_ETCD = List.of("http", "start", "idle", "client");
  private static final List<String> WITH_BASELINE =
    List.of("durable", "all-servers", "slow-syncs", "service", "distant", "start", "groups", "failover");

  private final List<String> parts;
  private final int rounds;
  private final Timing timing;
  private final int losses;
  private final int neighbours;
  private final List<String> contenders;
  private final List<Integer> groups;
  private final int idle;
  private final Optional<Baseline> baseline;
  private final Example example;
  private final Optional<Example> onOtherJdk;
  private final Path folder;

  Compare(Choices choices) throws IOException {
    parts = choices.texts("parts", "main", joined(List.of("main", "goals"), MAIN)).stream()
      .flatMap(part -> SETS.getOrDefault(part, List.of(part)).stream()).toList();
    rounds = choices.number("rounds", 3, 1);
    timing = Timing.of(choices);
    losses = choices.number("losses", 20, 1);
    neighbours = choices.number("neighbours", 0, 0);
    List<String> all = joined(Contender.NAMES, List.of(Etcd.NAME, Postgres.NAME));
    contenders = choices.texts("contenders", String.join(",", all), all);
    groups = choices.numbers("groups", "100", 1);
    idle = choices.number("idle", 60, 0);
    baseline = SubjectParser.baseline(choices);
    example = Example.ours(!choices.texts("example", "launcher", List.of("launcher", "java")).contains("java"));
    onOtherJdk = onJdk(example, choices.text("java-home", ""));
    folder = folder(choices);
    choices.check();
    if (parts.stream().anyMatch(WITH_ETCD::contains) && !Files.exists(example.jar())) {
      throw new UsageException("there is no " + example.jar() + "; begin in the folder of the project, after"
        + " ./mvnw -DskipTests package");
    }
  }

  private static Optional<Example> onJdk(Example example, String home) {
    try {
      return home.isEmpty() ? Optional.empty() : Optional.of(example.on(Path.of(home).toAbsolutePath()));
    } catch (IOException e) {
      throw new UsageException("java-home has '" + home + "', whose file 'release' cannot be read; name the folder of"
        + " a JDK");
    }
  }

  private static Path folder(Choices choices) {
    return Path.of(choices.text("out", "benchmarks/target/results"));
  }

  private static List<String> joined(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /** Writes the kept results into the manual, README and the page of raw results. */
  static void publish(Choices choices) throws IOException {
    Path folder = folder(choices);
    choices.check();
    new Report(kept(folder, "compare")).publish(Path.of(""));
  }

  /** The results that a command has left for the manual. */
  static Results kept(Path folder, String command) throws IOException {
    for (Path needed : List.of(folder, Pages.MANUAL)) {
      if (!Files.isDirectory(needed)) {
        throw new UsageException("there is no folder " + needed + "; run '" + command + "' first, and both in the"
          + " folder of the project");
      }
    }
    return Results.read(folder);
  }

  /** A part that fails keeps its earlier file, and the other parts go on. Returns false after any failure. */
  boolean run(List<String> arguments) throws Exception {
    Files.createDirectories(folder);
    Machine machine = Machine.look(arguments);
    String limits;
    try (Scratch scratch = Scratch.create()) {
      limits = Limits.measure(scratch.path()).text();
    }
    List<String> failed = new ArrayList<>();
    for (String part : parts) {
      Results results = new Results();
      results.note(machine.text());
      results.note(machine.command() + " Limits: " + limits + ".");
      if (WITH_BASELINE.contains(part)) {
        results.note(baseline.map(Baseline::note).orElse("The baseline was skipped, because `baseline=` names none."));
      }
      Neighbours busy = Neighbours.start(neighbours);
      try (busy) {
        for (int round = 0; round < rounds; round++) {
          System.out.println("== " + part + ", round " + (round + 1));
          measure(part, round, results);
        }
        results.write(folder, part);
        if (!results.isComplete()) {
          failed.add(part);
        }
      } catch (IllegalStateException e) {
        System.err.println(part + " failed: " + e.getMessage());
        failed.add(part);
      } catch (SlowSyncs.UnavailableException e) {
        System.err.println(part + " was skipped: " + e.getMessage());
      }
    }
    Report report = new Report(Results.read(folder));
    System.out.println(report.summary());
    report.write(folder);
    if (!failed.isEmpty()) {
      System.err.println("some parts lack new results; repeat them with parts=" + String.join(",", failed));
    }
    return failed.isEmpty();
  }

  private void measure(String part, int round, Results results) throws Exception {
    LibraryParts libraries = new LibraryParts(timing, contenders.stream().filter(Contender.NAMES::contains).toList(),
      baseline, round, results);
    switch (part) {
      case "durable" -> libraries.durable();
      case "all-servers" -> libraries.allServers();
      case "slow-syncs" -> {
        try (Scratch scratch = Scratch.create()) {
          libraries.slowSyncs(SlowSyncs.compile(scratch.path()));
        }
      }
      case "service" -> libraries.service();
      case "transfers" -> new TransfersPart(timing, results).measure(contenders, round);
      case "distant" -> libraries.distant();
      case "overload" -> libraries.overload();
      case "start" -> start(round, results);
      case "idle" -> servers(round, ServerParts.Generator.NONE, results).idle(idle);
      case "http" -> servers(round, ServerParts.Generator.HTTP, results).http();
      case "client" -> servers(round, ServerParts.Generator.GRPC, results).client();
      case "groups" -> libraries.groups(inTurn(groups, round));
      case "failover" -> libraries.failover((losses + rounds - 1 - round) / rounds);
      default -> throw new IllegalArgumentException("there is no part '" + part + "'");
    }
  }

  /** The baseline stays on the JDK that has built it. */
  private void start(int round, Results results) throws IOException, InterruptedException {
    try (Scratch scratch = Scratch.create()) {
      List<Example> further = new ArrayList<>(baseline.map(example::of).stream().toList());
      if (onOtherJdk.isPresent()) {
        further.add(onOtherJdk.get().trainedIn(scratch.path()));
      }
      servers(further, round, ServerParts.Generator.HTTP, results).start();
    }
  }

  private ServerParts servers(int round, ServerParts.Generator generator, Results results)
    throws IOException, InterruptedException {
    return servers(List.of(), round, generator, results);
  }

  private ServerParts servers(List<Example> further, int round, ServerParts.Generator generator, Results results)
    throws IOException, InterruptedException {
    List<Product> products = new ArrayList<>(List.of(example, new Etcd()));
    products.removeIf(product -> !contenders.contains(product.name()));
    products.addAll(0, further);
    if (Etcd.version().isEmpty() && products.remove(new Etcd())) {
      results.note("etcd was skipped, because it is not on the PATH. Debian has it in the package `etcd-server`.");
    }
    ServerParts servers = new ServerParts(timing, inTurn(products, round), results);
    if (round == 0) {
      servers.prepare(generator);
    }
    return servers;
  }

  static <T> List<T> inTurn(List<T> all, int round) {
    List<T> order = new ArrayList<>(all);
    if (round % 2 == 1) {
      Collections.reverse(order);
    }
    return order;
  }
}
