package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries each annotation that hides a field in each possible place, and compares its effect with that in
 * jackson-databind.
 */
class JacksonOracleTest {

  private static final String HEADER = """
    import com.fasterxml.jackson.annotation.*;
    import io.rafty.vertx.service.StoredAs;
    import java.lang.annotation.*;
    """;

  /** The annotations for a field or a method, by their name in the samples. */
  private static final Map<String, String> WAYS = new TreeMap<>(Map.of(
    "None", "",
    "Ignore", "@JsonIgnore",
    "IgnoreOff", "@JsonIgnore(false)",
    "WriteOnly", "@JsonProperty(value = \"secret\", access = JsonProperty.Access.WRITE_ONLY)",
    "ReadOnly", "@JsonProperty(value = \"secret\", access = JsonProperty.Access.READ_ONLY)"));

  /** Annotations for a class. The library rejects {@code @JsonIncludeProperties} unless it is in a bundle. */
  private static final Map<String, String> CLASS_WAYS = new TreeMap<>(Map.of(
    "Listed", "@JsonIgnoreProperties(\"secret\")",
    "ListedForInput", "@JsonIgnoreProperties(value = \"secret\", allowGetters = true)",
    "ListedForOutput", "@JsonIgnoreProperties(value = \"secret\", allowSetters = true)",
    "Unknown", "@JsonIgnoreProperties(ignoreUnknown = true)",
    "Included", "@JsonIncludeProperties(\"name\")"));

  private static final String BEAN = """
    public String name;
    %s private String secret;
    %s public String getSecret() { return secret; }
    %s public void setSecret(String secret) { this.secret = secret; }
    """;
  private static final String BEAN_CLASS = "final class Sample { " + BEAN + " }";
  private static final String PLAIN_BEAN = BEAN.formatted("", "", "");
  private static final String NAMED = "@JsonProperty(\"name\") String name";

  /** The places for an annotation, as source code in which the annotation replaces the {@code #}. */
  private static final Map<String, String> PLACES = new TreeMap<>(Map.ofEntries(
    Map.entry("component", "record Sample(String name, # String secret) { }"),
    Map.entry("accessor", "record Sample(String name, String secret) { # public String secret() { return secret; } }"),
    Map.entry("accessorOfInterface",
      "interface Top { # String secret(); } record Sample(String name, String secret) implements Top { }"),
    Map.entry("publicField", "final class Sample { public String name; # public String secret; }"),
    Map.entry("field", BEAN_CLASS.formatted("#", "", "")),
    Map.entry("getter", BEAN_CLASS.formatted("", "#", "")),
    Map.entry("setter", BEAN_CLASS.formatted("", "", "#")),
    Map.entry("getterBesideExplicitSetter", BEAN_CLASS.formatted("", "#", "@JsonProperty")),
    Map.entry("setterBesideExplicitGetter", BEAN_CLASS.formatted("", "@JsonProperty", "#")),
    Map.entry("getterOfInterface", "interface Top { # String getSecret(); } interface Middle extends Top { }"
      + " final class Sample implements Middle { " + PLAIN_BEAN + " }"),
    Map.entry("setterOfGenericInterface",
      "interface Top<T> { # void setSecret(T secret); } final class Sample implements Top<String> { " + PLAIN_BEAN
        + " }"),
    Map.entry("getterOfPrefixedField", prefixed("_secret", "#", "")),
    Map.entry("setterOfPrefixedField", prefixed("mSecret", "", "#")),
    Map.entry("setterOfIsField", prefixed("isSecret", "", "#"))));

  /** The places on a parameter. {@code @JsonIgnore} is not allowed there, except in a bundle. */
  private static final Map<String, String> PARAMETERS = new TreeMap<>(Map.of(
    "canonicalParameter", "record Sample(String name, String secret) { Sample(String name, # String secret) {"
      + " this.name = name; this.secret = secret; } }",
    "factoryParameter", "record Sample(String name, String secret) { @JsonCreator static Sample of(" + NAMED
      + ", # String secret) { return new Sample(name, secret); } }",
    "creatorParameter", "final class Sample { public String name; public String secret; Sample() { }"
      + " @JsonCreator Sample(" + NAMED + ", # String secret) { this.name = name; this.secret = secret; } }"));

  private static final Map<String, String> CLASSES = new TreeMap<>(Map.of(
    "record", "# record Sample(String name, String secret) { }",
    "class", "# final class Sample { " + PLAIN_BEAN + " }",
    "interface", "# interface Top { } record Sample(String name, String secret) implements Top { }"));

  private static final Map<String, String> OTHERS = Map.of(
    "backReference", "final class Sample { public String name; @BackReference public String secret; }");

  private record Exposure(boolean inResponse, boolean fromBody) {
  }

  private final ObjectMapper jackson = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private static String prefixed(String field, String onGetter, String onSetter) {
    return """
      final class Sample {
        public String name;
        @StoredAs("secret") private String %1$s;
        %2$s public String getSecret() { return %1$s; }
        %3$s public void setSecret(String secret) { %1$s = secret; }
      }""".formatted(field, onGetter, onSetter);
  }

  private static String bundle(String name, String annotations) {
    return "@Retention(RetentionPolicy.RUNTIME) @JacksonAnnotationsInside " + annotations + " @interface " + name
      + " { }\n";
  }

  /**
   * Returns the source of two annotation bundles for each annotation. The first bundle contains the annotation. The
   * second bundle contains the first bundle, and also itself.
   */
  private static String bundles() {
    StringBuilder source = new StringBuilder(bundle("BackReference", "@JsonBackReference"));
    for (Map<String, String> ways : List.of(WAYS, CLASS_WAYS)) {
      ways.forEach((way, annotation) -> source.append(bundle(way, annotation))
        .append(bundle("Nested" + way, "@Nested" + way + " @" + way)));
    }
    return source.toString();
  }

  /**
   * Returns the source of each sample. A sample's name consists of the place, the annotation, and whether the
   * annotation is direct or in a bundle.
   */
  private static Map<String, String> samples() {
    Map<String, String> all = new TreeMap<>(OTHERS);
    PLACES.forEach((place, source) -> WAYS.forEach((way, annotation) -> {
      all.put(place + way + "_direct", source.replace("#", annotation));
      addBundles(all, place, source, way);
    }));
    PARAMETERS.forEach((place, source) -> List.of("WriteOnly", "ReadOnly").forEach(way -> {
      all.put(place + way + "_direct", source.replace("#", WAYS.get(way)));
      addBundles(all, place, source, way);
    }));
    CLASSES.forEach((place, source) -> CLASS_WAYS.keySet().forEach(way -> addBundles(all, place, source, way)));
    CLASSES.forEach((place, source) -> List.of("Listed", "ListedForInput", "ListedForOutput", "Unknown")
      .forEach(way -> all.put(place + way + "_direct", source.replace("#", CLASS_WAYS.get(way)))));
    return all;
  }

  private static void addBundles(Map<String, String> all, String place, String source, String way) {
    all.put(place + way + "_bundle", source.replace("#", "@" + way));
    all.put(place + way + "_nested", source.replace("#", "@Nested" + way));
  }

  static URLClassLoader compile(Map<String, String> samples, Path folder) throws IOException {
    StringBuilder source = new StringBuilder(HEADER).append(bundles());
    samples.forEach((name, sample) -> source.append("class ").append(name).append(" { ")
      .append(sample.replace("final class", "static final class")).append(" }\n"));
    Path file = Files.writeString(folder.resolve("Samples.java"), source);
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp",
      System.getProperty("java.class.path"), file.toString()));
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}, JacksonOracleTest.class.getClassLoader());
  }

  private <T> List<String> differences(String name, Class<T> type) throws IOException {
    HttpForm<T> form = HttpForm.create(type);
    String json = "{'name':'ann','secret':'s3cret'}";
    T value = form.accepted(json);
    Exposure theirs = new Exposure(jackson.writeValueAsString(value).contains("s3cret"),
      form.stored(jackson.readValue(HttpForm.json(json).getBytes(), type)).contains("s3cret"));
    Exposure ours = new Exposure(form.response(value).contains("s3cret"),
      form.stored(form.body(json)).contains("s3cret"));

    assertTrue(form.response(form.body(json)).contains("'name':'ann'"), name);
    return ours.equals(theirs) ? List.of() : List.of(name + ": " + ours + " instead of " + theirs);
  }

  @Test
  @Tag("full")
  void whatJacksonHidesIsHiddenAndNothingElse(@TempDir Path folder) throws IOException, ClassNotFoundException {
    Map<String, String> samples = samples();
    List<String> differences = new ArrayList<>();
    try (URLClassLoader loader = compile(samples, folder)) {
      for (String name : samples.keySet()) {
        differences.addAll(differences(name, loader.loadClass(name + "$Sample")));
      }
    }
    assertEquals("", String.join("\n", differences));
  }

  @Test
  void vertxDoesNotUseTheOracle() {
    assertEquals(JacksonCodec.class, io.vertx.core.json.Json.CODEC.getClass());
  }
}
