package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Generates classes with the usual visibilities, accessors and annotations, and compares the values in our responses
 * with those in Jackson's. Each field has a value of its own, and so has each accessor that masks a field.
 */
@Tag("full")
class RandomClassesTest {

  private static final int CLASSES = 250;
  private static final Pattern VALUE = Pattern.compile("(raw|masked)\\d+");
  private static final String WRITE_ONLY = "@JsonProperty(access = JsonProperty.Access.WRITE_ONLY)";
  private static final String READ_ONLY = "@JsonProperty(access = JsonProperty.Access.READ_ONLY)";

  /** The source of a class named Sample, and the stored JSON of an instance. */
  private record Sample(String source, String json, boolean hasFluentAccessor) {
  }

  /** A field's type, its stored JSON, and an expression of that type with a mask in place of the value. */
  private record FieldType(String name, String json, String mask) {
  }

  private final ObjectMapper jackson = new ObjectMapper().disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);
  /** The samples without a fluent accessor, which later samples may contain. */
  private final List<FieldType> nestable = new ArrayList<>();
  private SplittableRandom random;
  private int values;

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String annotation() {
    return random.nextInt(3) > 0 ? "" : oneOf("@JsonIgnore", "@JsonIgnore(false)", "@JsonProperty",
      "@JsonProperty(\"renamed" + values + "\")", WRITE_ONLY, READ_ONLY, "@JsonAlias(\"alias" + values + "\")",
      "@Ignore", "@NestedIgnore");
  }

  private FieldType fieldType() {
    String raw = "'raw" + ++values + "'";
    String masked = "\"masked" + values + "\"";
    int kind = random.nextInt(8);
    if (kind < 2 && !nestable.isEmpty()) {
      FieldType inner = nestable.get(random.nextInt(nestable.size()));
      return kind == 0 ? inner
        : new FieldType("java.util.Map<String, " + inner.name + ">", "{'key':" + inner.json + "}", "null");
    }
    return kind == 2 ? new FieldType("java.util.List<String>", "[" + raw + "]", "java.util.List.of(" + masked + ")")
      : new FieldType("String", raw, masked);
  }

  /** Returns a getter that returns the field, a mask of the same type, or a mask of another type. */
  private String getter(String modifiers, String name, String field, FieldType type) {
    String signatureAndValue = oneOf(type.name + " %s() { return " + field, type.name + " %s() { return " + field,
      type.name + " %s() { return " + type.mask,
      name.equals(field) ? type.name + " %s() { return null" : "String[] %s() { return new String[] {\"masked0\"}");
    return modifiers + " " + signatureAndValue.formatted(name) + "; } ";
  }

  private Sample sample() {
    boolean isRecord = random.nextBoolean();
    boolean hasFluentAccessor = false;
    List<String> components = new ArrayList<>();
    StringBuilder members = new StringBuilder();
    StringBuilder inherited = new StringBuilder();
    List<String> json = new ArrayList<>();
    for (String field : List.of("card", "token", "userName").subList(0, 1 + random.nextInt(3))) {
      FieldType type = fieldType();
      String property = Character.toUpperCase(field.charAt(0)) + field.substring(1);
      json.add("'" + field + "':" + type.json);
      // one annotation for each field, because Jackson resolves contradictions differently from version to version
      boolean isOnField = random.nextBoolean();
      String onField = isOnField ? annotation() : "";
      String onGetter = isOnField ? "" : annotation();
      if (isRecord) {
        components.add(onField + " " + type.name + " " + field);
      } else {
        members.append(onField + " " + oneOf("private", "private", "public", "protected", "") + " " + type.name + " "
          + field + "; ");
      }
      int accessor = random.nextInt(10);
      if (accessor < 2 && !isRecord && onField.contains("renamed")) {
        members.append(getter("public", "getRenamed" + values, field, type));
      } else if (accessor < 5) {
        members.append(isRecord ? getter(onGetter + " public", field, field, type)
          : getter(onGetter + " " + oneOf("public", "public", "public", "protected", "private", ""), "get" + property,
            field, type));
      } else if (accessor == 5 && !isRecord) {
        inherited.append(onGetter + " default " + type.name + " get" + property + "() { return " + type.mask + "; } ");
      } else if (accessor == 6 && !isRecord && !onGetter.contains("Ignore")) {
        // Jackson overlooks @JsonIgnore on such an accessor, whereas we hide the field
        hasFluentAccessor = true;
        members.append(onGetter + " public " + type.name + " " + field + "() { return " + field + "; } ");
      }
      if (!isRecord && random.nextBoolean()) {
        members.append("public void set" + property + "(" + type.name + " value) { " + field + " = value; } ");
      }
    }
    // the list hides a renamed field by its Java name too, which it does not in Jackson
    boolean renames = ("" + components + members + inherited).contains("renamed");
    String onClass = renames || random.nextInt(8) > 0 ? "" : "@JsonIgnoreProperties(\"token\") ";
    return new Sample("interface Top { " + inherited + "} " + onClass
      + (isRecord ? "record Sample(" + String.join(", ", components) + ")" : "final class Sample")
      + " implements Top { " + members + "}", "{" + String.join(",", json) + "}", hasFluentAccessor);
  }

  private static List<String> valuesIn(String json) {
    return VALUE.matcher(json).results().map(MatchResult::group).sorted().toList();
  }

  private <T> List<String> differences(Sample sample, Class<T> type) throws IOException {
    HttpForm<T> form;
    try {
      form = HttpForm.create(type);
    } catch (IllegalArgumentException refusal) {
      assertTrue(sample.hasFluentAccessor && refusal.getMessage().contains("Jackson would not call"),
        () -> sample.source + ": " + refusal);
      return List.of();
    }
    T value = form.service().events().decode(HttpForm.json(sample.json));
    assertEquals(valuesIn(sample.json), valuesIn(form.stored(value)), sample.source);
    String theirs = jackson.writeValueAsString(value);
    String ours = form.response(value);
    return valuesIn(ours).equals(valuesIn(theirs)) ? List.of()
      : List.of(sample.source + ": " + ours + " instead of " + theirs);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void responsesHaveTheSameValuesAsJacksons(long seed, @TempDir Path folder) throws Exception {
    random = new SplittableRandom(seed);
    Map<String, Sample> samples = new TreeMap<>();
    for (int i = 0; i < CLASSES; i++) {
      Sample sample = sample();
      samples.put("Class" + i, sample);
      if (!sample.hasFluentAccessor && sample.json.length() < 200) {
        nestable.add(new FieldType("Class" + i + ".Sample", sample.json, "null"));
      }
    }
    assertFalse(nestable.isEmpty());
    List<String> differences = new ArrayList<>();
    try (URLClassLoader loader = JacksonOracleTest.compile(samples.entrySet().stream()
      .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().source)), folder)) {
      for (Map.Entry<String, Sample> each : samples.entrySet()) {
        differences.addAll(differences(each.getValue(), loader.loadClass(each.getKey() + "$Sample")));
      }
    }
    assertEquals("", String.join("\n", differences));
  }
}
