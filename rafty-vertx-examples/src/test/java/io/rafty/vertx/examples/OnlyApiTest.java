package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples, and the types that the manual recommends, use only the API and compile on the module path. */
@Tag("full")
class OnlyApiTest {

  private static final List<String> PAGES_FOR_CONTRIBUTORS =
    List.of("architecture.adoc", "contributing.adoc", "internals.adoc");

  private static final Pattern CODE = Pattern.compile("(?s)\\[source,java[^]]*]\\R----\\R.*?\\R----|`[^`]+`");
  /** A single word, such as the header {@code Host}, counts as a type only if it is used like one. */
  private static final Pattern TYPE = Pattern.compile("\\b(?:(?:[A-Z][a-z0-9]+){2,}\\b|[A-Z][a-z]+(?=[(<]|\\.\\w))");
  private static final Pattern DECLARED = Pattern.compile("\\b(?:class|enum|interface|record) ([A-Z]\\w*)");

  @TempDir
  private Path folder;

  @Test
  void theExamplesAndAllTypesThatTheManualNamesCompileAsAModule() throws IOException {
    List<String> named = typesNamedIn(manual());
    assertTrue(named.containsAll(List.of("io.rafty.vertx.input.WrittenJson", "io.rafty.vertx.testkit.TestCluster")),
      named::toString);
    List<Path> sources = Stream.concat(examples().stream(), Stream.of(importing(named))).toList();

    assertEquals(List.of(), objectionsTo(sources), "Use only the API, or make this a part of it");
  }

  @Test
  void internalTypesOnAPageAreFound() throws IOException {
    List<String> named = typesNamedIn("Ask `OptionTable`, `HostNames.address` or `LogLines`, not the header `Host`.");

    String objections = String.join("\n", objectionsTo(List.of(importing(named))));

    assertEquals(Stream.of("node.LogLines", "options.HostNames", "options.OptionTable")
      .map("io.rafty.vertx.internal."::concat).toList(), named);
    // javac calls the package invisible or its classes missing, depending on what it has loaded before
    assertTrue(objections.contains("package io.rafty.vertx.internal.options"), objections);
    assertTrue(objections.contains("package io.rafty.vertx.internal.node"), objections);
  }

  private static List<Path> examples() throws IOException {
    return Stream.concat(files(Path.of("src/main/java"), ".java").stream(),
      files(Path.of("starter/src"), ".java").stream()).toList();
  }

  private static String manual() throws IOException {
    StringBuilder text = new StringBuilder(Files.readString(Path.of("../README.md")).replace("```", ""));
    for (Path page : files(Path.of("../src-docs"), ".adoc")) {
      if (!PAGES_FOR_CONTRIBUTORS.contains(page.getFileName().toString())) {
        text.append(Files.readString(page));
      }
    }
    return text.toString();
  }

  /**
   * Returns the full names of the library's types that the code in a text mentions. Names that an example declares are
   * left out. If several types have the same simple name, an exported type is preferred.
   */
  private static List<String> typesNamedIn(String text) throws IOException {
    Set<String> words = CODE.matcher(text).results().flatMap(code -> TYPE.matcher(code.group()).results())
      .map(MatchResult::group).collect(Collectors.toCollection(HashSet::new));
    for (Path example : examples()) {
      DECLARED.matcher(Files.readString(example)).results().forEach(own -> words.remove(own.group(1)));
    }
    Map<String, String> byWord = new HashMap<>();
    for (ModuleReference module : NamedModules.ours()) {
      try (ModuleReader reader = module.open()) {
        for (String file : reader.list().filter(name -> name.endsWith(".class")).sorted().toList()) {
          String type = file.replace(".class", "").replace('/', '.');
          String word = type.substring(type.lastIndexOf('.') + 1);
          if (words.contains(word) && (!byWord.containsKey(word) || isOffered(module, type))) {
            byWord.put(word, type);
          }
        }
      }
    }
    return byWord.values().stream().sorted().toList();
  }

  private static boolean isOffered(ModuleReference module, String name) {
    try {
      Class<?> type = Class.forName(name, false, OnlyApiTest.class.getClassLoader());
      return Modifier.isPublic(type.getModifiers()) && module.descriptor().exports().stream()
        .anyMatch(export -> !export.isQualified() && export.source().equals(type.getPackageName()));
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  private Path importing(List<String> types) throws IOException {
    return Files.writeString(folder.resolve("Named.java"), types.stream().map(type -> type + ".class")
      .collect(Collectors.joining(",\n", "package manual; class Named { Class<?>[] all = {\n", "}; }")));
  }

  /** Compiles the sources as a module, and returns the problems. No class file is written, which saves time. */
  private List<String> objectionsTo(List<Path> sources) throws IOException {
    List<String> objections = new ArrayList<>();
    Path descriptor = Files.writeString(folder.resolve("module-info.java"), NamedModules.ALL.stream()
      .map(module -> "requires " + module.descriptor().name() + ";")
      .collect(Collectors.joining("\n", "module example {\nrequires micrometer.core;\n", "}")));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> said = new DiagnosticCollector<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      ((JavacTask) compiler.getTask(null, files, said, options(), null,
        files.getJavaFileObjectsFromPaths(Stream.concat(Stream.of(descriptor), sources.stream()).toList()))).analyze();
    }
    said.getDiagnostics().stream().filter(each -> each.getKind() == Diagnostic.Kind.ERROR).forEach(error ->
      objections.add((error.getSource() == null ? "" : error.getSource().getName() + ":" + error.getLineNumber() + ": ")
        + error.getMessage(Locale.ROOT)));
    return objections;
  }

  /** Libraries without a descriptor stay on the class path, except Micrometer, whose types are in the API. */
  private static List<String> options() {
    List<Path> named = NamedModules.ALL.stream().map(NamedModules::place).toList();
    Map<Boolean, String> paths = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
      .collect(Collectors.partitioningBy(entry -> named.contains(Path.of(entry)) || entry.contains("micrometer-core"),
        Collectors.joining(File.pathSeparator)));
    return List.of("-proc:none", "-p", paths.get(true), "-cp", paths.get(false), "--add-reads", "example=ALL-UNNAMED");
  }

  private static List<Path> files(Path folder, String ending) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }
}
