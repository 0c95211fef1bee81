package io.rafty.vertx.examples.release;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A list of facts that programs and scripts can rely on, one per line. Each release has its facts in a file, and all of
 * them must still be true, except for the {@link Breaks}. New facts are allowed. A released line also matches a current
 * line that extends it.
 */
final class Listing {

  private final NavigableSet<String> facts = new TreeSet<>();

  /** The release that {@code -Drafty.release=NAME} asks to record. */
  static Optional<String> recordedRelease() {
    return Optional.of(System.getProperty("rafty.release", "")).filter(name -> !name.isEmpty());
  }

  void add(String subject, String fact) {
    facts.add(subject + ": " + fact);
  }

  /** Adds the names and types of all fields, nested ones too, and the code of an error. */
  void addFields(String subject, JsonObject json) {
    addFields(subject, "", json);
    if (json.getValue("error") instanceof String code) {
      add(subject, "error " + code);
    }
  }

  private void addFields(String subject, String prefix, Object value) {
    if (value instanceof JsonArray items) {
      items.forEach(item -> addFields(subject, prefix, item));
    } else if (value instanceof JsonObject object) {
      for (String name : object.fieldNames()) {
        add(subject, "field " + prefix + name + typeOf(object.getValue(name)));
        addFields(subject, prefix + name + ".", object.getValue(name));
      }
    }
  }

  private static String typeOf(Object value) {
    if (value == null) {
      return "";
    }
    return value instanceof Number ? " (number)" : value instanceof Boolean ? " (boolean)"
      : value instanceof JsonArray ? " (array)" : value instanceof JsonObject ? " (object)" : " (string)";
  }

  /** All values that are not objects, by names such as {@code security.ssl.crlPaths}. */
  static Map<String, Object> flat(JsonObject json) {
    Map<String, Object> values = new TreeMap<>();
    for (String name : json.fieldNames()) {
      if (json.getValue(name) instanceof JsonObject nested) {
        flat(nested).forEach((inner, value) -> values.put(name + "." + inner, value));
      } else {
        values.put(name, json.getValue(name));
      }
    }
    return values;
  }

  /** Compares these facts with the file of that name in every release, after recording it if that is asked for. */
  void assertKeeps(String file) throws IOException {
    record(file);
    List<Path> released;
    try (Stream<Path> releases = Files.list(Checksums.OF_PROJECT.releases())) {
      released = releases.map(release -> release.resolve(file)).filter(Files::exists).sorted().toList();
    }
    assertFalse(released.isEmpty(), "no release has " + file);
    List<String> lost = new ArrayList<>();
    for (Path listing : released) {
      lost.addAll(lostOf(Files.readAllLines(listing)));
    }
    Breaks.ofProject().assertExactly(file, lost);
  }

  /** Returns the released facts that are no longer true. */
  List<String> lostOf(List<String> released) {
    return released.stream().filter(fact -> !holds(fact)).toList();
  }

  private boolean holds(String released) {
    return facts.contains(released)
      || Optional.ofNullable(facts.ceiling(released + " ")).filter(now -> now.startsWith(released + " ")).isPresent();
  }

  /** Writes these facts into the release that is being recorded, if there is one and it lacks the file. */
  void record(String file) throws IOException {
    Optional<Path> target = recordedRelease()
      .map(release -> Checksums.OF_PROJECT.releases().resolve(release).resolve(file)).filter(Files::notExists);
    if (target.isPresent()) {
      Checksums.OF_PROJECT.record(target.get(), (String.join("\n", facts) + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }
}
