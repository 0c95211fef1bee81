package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Renders the release "shop" from a copy of the chart, in which files stand in for the objects of the cluster. */
final class Chart {

  private static final String NOTES = """
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: notes}
    data: {text: {{ include "notes" . | toJson }}}
    """;

  private final Path folder;
  private final Path copy;

  private Chart(Path folder) {
    this.folder = folder;
    this.copy = folder.resolve("chart");
  }

  /**
   * Copies the chart into the folder. Without Helm, the test is skipped, unless {@code -Drafty.helm=required} is set.
   */
  static Chart in(Path folder) throws IOException {
    Chart chart = new Chart(folder);
    assumeTrue("required".equals(System.getProperty("rafty.helm"))
      || chart.run("sh", "-c", "command -v helm").code() == 0, "helm is not installed");
    assertEquals(0, chart.run("cp", "-R", "kubernetes/chart", chart.copy.toString()).code());
    Path templates = chart.copy.resolve("templates");
    Path checks = templates.resolve("_upgrade.tpl");
    Files.writeString(checks, Files.readString(checks).replaceAll("lookup \\S+ (\\S+) \\S+ (\\(.*?\\)|\\S+)",
      "print $1 \" \" $2 | \\$.Files.Get | fromYaml"));
    // "helm template" does not print the notes
    Files.writeString(templates.resolve("_notes.tpl"),
      "{{ define \"notes\" }}" + Files.readString(templates.resolve("NOTES.txt")) + "{{ end }}");
    Files.writeString(templates.resolve("notes.yaml"), NOTES);
    chart.putSecret("usual", "servers");
    return chart;
  }

  Shell.End run(String... command) throws IOException {
    // use a KUBECONFIG that does not exist, because Helm may warn about the permissions of the user's own file
    return Shell.run(folder, Map.of("KUBECONFIG", folder.resolve("none").toString()), List.of(command));
  }

  /**
   * Takes values as {@code --set} does, or the text of a values file in braces. Unless they name {@code authSecret} or
   * {@code insecure}, the release gets a Secret with one secret.
   */
  Shell.End template(String values) throws IOException {
    Path file = Files.writeString(folder.resolve("values.yaml"), values.startsWith("{") ? values : "{}");
    List<String> command = new ArrayList<>(List.of("helm", "template", "shop", copy.toString(), "--namespace", "live",
      "--kube-version", "1.34.0", "--values", file.toString(),
      "--set", "image=shop:1" + (values.startsWith("{") ? "" : "," + values)));
    if (!values.contains("authSecret") && !values.contains("insecure")) {
      command.addAll(List.of("--set", "authSecret=usual"));
    }
    if (Files.exists(copy.resolve("StatefulSet shop"))) {
      command.add("--is-upgrade");
    }
    return run(command.toArray(String[]::new));
  }

  /** Renders the chart with these values, and returns its objects by their kind and name. */
  Map<String, JsonObject> objects(String values) throws IOException {
    Shell.End end = template(values);
    assertEquals(0, end.code(), end::printed);
    return DeploymentFilesTest.kubernetes(end.printed());
  }

  String rejection(String values) throws IOException {
    Shell.End end = template(values);
    assertNotEquals(0, end.code(), "the values are accepted");
    return end.printed();
  }

  /** Renders the chart's notes, and returns them as one line. */
  String notes(String values) throws IOException {
    return objects(values).get("ConfigMap notes").getJsonObject("data").getString("text").replaceAll("\\s+", " ");
  }

  /** Installs or upgrades the release, so that later calls see these objects. */
  Map<String, JsonObject> apply(String values) throws IOException {
    Map<String, JsonObject> objects = objects(values);
    for (Map.Entry<String, JsonObject> object : objects.entrySet()) {
      put(object.getKey(), object.getValue());
    }
    return objects;
  }

  void put(String kindAndName, JsonObject object) throws IOException {
    Files.writeString(copy.resolve(kindAndName), object.encode());
  }

  /** Creates a Secret with dummy values. {@code entries} has the names of its entries, separated by spaces. */
  void putSecret(String name, String entries) throws IOException {
    JsonObject data = new JsonObject();
    Stream.of(entries.split(" ")).forEach(entry -> data.put(entry, "eA=="));
    put("Secret " + name, JsonObject.of("data", data));
  }

  static Stream<JsonObject> list(JsonObject parent, String name) {
    return parent.getJsonArray(name).stream().map(JsonObject.class::cast);
  }
}
