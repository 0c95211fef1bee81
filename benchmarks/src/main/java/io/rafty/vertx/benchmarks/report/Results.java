package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.machine.Machine;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The samples of all rounds, by subject and name, and notes on how they were measured. */
public final class Results {

  private static final String SUFFIX = ".json";

  private record Result(String subject, String name, Sample sample) {
  }

  private final List<Result> all = new CopyOnWriteArrayList<>();

  /** Each with the parts from whose files it was read. */
  private final Map<String, List<String>> notes = new LinkedHashMap<>();

  /** Keeps a sample, and prints it. */
  public void add(String subject, String name, Sample sample) {
    all.add(new Result(subject, name, sample));
    System.out.println(subject + " | " + name + " | " + text(List.of(sample)));
    if (sample.seconds().size() > 1) {
      System.out.println(sample.seconds().stream().map(Spread::number)
        .collect(Collectors.joining(", ", "    second by second: ", "")));
    }
  }

  /** Keeps a sentence for the report, and prints it. */
  public void note(String sentence) {
    notes.put(sentence, List.of());
    System.out.println(sentence);
  }

  /** False if a measurement was tried, but gave no figure. */
  public boolean isComplete() {
    return all.stream().noneMatch(each -> each.sample.figures().isEmpty());
  }

  /** Without the baseline, since the documentation describes this release. */
  Results forPublication() {
    return without((subject, name) -> subject.endsWith(Baseline.NAME), note -> note.startsWith("The " + Baseline.NAME));
  }

  /** Without the samples of some subjects and names, and without some notes. */
  Results without(BiPredicate<String, String> sample, Predicate<String> sentence) {
    Results rest = new Results();
    all.stream().filter(each -> !sample.test(each.subject, each.name)).forEach(rest.all::add);
    notes.forEach((note, parts) -> {
      if (!sentence.test(note)) {
        // readers paste the command, and have no such folder
        rest.notes.computeIfAbsent(note.replace(" baseline=FOLDER", ""), same -> new ArrayList<>()).addAll(parts);
      }
    });
    return rest;
  }

  /** A paragraph for each machine that has measured. */
  String machines() {
    return notes.keySet().stream().filter(Machine::isDescription).map(note -> "Measured on " + note + "\n\n")
      .collect(Collectors.joining());
  }

  Map<String, List<String>> notes() {
    return notes;
  }

  Stream<String> subjects() {
    return all.stream().map(Result::subject).distinct();
  }

  List<String> names(String subject) {
    return all.stream().filter(each -> each.subject.equals(subject)).map(Result::name).distinct().toList();
  }

  List<Sample> samples(String subject, String name) {
    return all.stream().filter(each -> each.subject.equals(subject) && each.name.equals(name)).map(Result::sample)
      .toList();
  }

  public Spread of(String subject, String name, Metric metric) {
    return spread(samples(subject, name), metric);
  }

  private static Spread spread(List<Sample> samples, Metric metric) {
    return new Spread(samples.stream().map(sample -> sample.get(metric)).toList());
  }

  static String text(List<Sample> samples) {
    String text = Stream.of(Metric.values()).filter(metric -> spread(samples, metric).measured())
      .filter(metric -> metric != Metric.FAILURES || spread(samples, metric).most() > 0)
      .map(metric -> spread(samples, metric).text() + " " + metric.unit()).collect(Collectors.joining(", "));
    return text.isEmpty() ? "failed" : text;
  }

  /** Medians and ranges of all results, a line each. */
  public String summary() {
    return all.stream().map(each -> each.subject + " | " + each.name + " | " + text(samples(each.subject, each.name)))
      .distinct().collect(Collectors.joining("\n", "medians and ranges:\n", ""));
  }

  /** Replaces the results of this part in the folder. */
  public void write(Path folder, String part) throws IOException {
    List<JsonObject> samples = all.stream()
      .map(each -> JsonObject.of("subject", each.subject, "name", each.name).mergeIn(each.sample.toJson())).toList();
    Files.writeString(folder.resolve(part + SUFFIX), JsonObject.of("notes", new JsonArray(List.copyOf(notes.keySet())),
      "samples", new JsonArray(samples)).encodePrettily() + "\n");
  }

  /** The results of all parts in the folder. */
  public static Results read(Path folder) throws IOException {
    Results results = new Results();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(each -> each.toString().endsWith(SUFFIX)).sorted().toList()) {
        JsonObject part = new JsonObject(Files.readString(file));
        part.getJsonArray("notes").forEach(note -> results.notes.computeIfAbsent(note.toString(),
          first -> new ArrayList<>()).add(file.getFileName().toString().replace(SUFFIX, "")));
        part.getJsonArray("samples").stream().map(JsonObject.class::cast).forEach(each ->
          results.all.add(new Result(each.getString("subject"), each.getString("name"), Sample.of(each))));
      }
    }
    return results;
  }
}
