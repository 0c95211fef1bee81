package io.rafty.vertx.release;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * The API of compiled classes that programs may rely on. A listing of the API names each type, followed by indented
 * promises, one per line. Classes are compatible with a listing if they keep each of its promises. They may offer more,
 * but no new case of an enum or a sealed type, and no new component of a record.
 */
record PublicApi(SortedMap<String, ApiType> types) {

  private static final String INDENT = "  ";
  private static final Predicate<String> CLOSED = promise -> promise.equals(ApiType.SEALED)
    || promise.matches("is \\w+ enum");

  /**
   * The classes of one jar.
   *
   * @param contains tests whether the jar contains a class file, given its path below {@code classes}, with slashes
   */
  record Artifact(String name, Path classes, Predicate<String> contains) {

    List<String> topLevelTypes() throws IOException {
      try (Stream<Path> files = Files.walk(classes)) {
        return files.map(file -> classes.relativize(file).toString().replace('\\', '/'))
          .filter(file -> file.matches("[^$-]+\\.class")).filter(contains)
          .map(file -> file.replaceFirst("\\.class$", "").replace('/', '.')).toList();
      }
    }
  }

  /** Reads the class files with the compiler, which knows generics and constants and initializes no class. */
  static PublicApi of(List<Artifact> artifacts) throws IOException {
    String classPath = Stream.concat(artifacts.stream().map(artifact -> artifact.classes().toString()),
      Stream.of(System.getProperty("java.class.path"))).collect(Collectors.joining(File.pathSeparator));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      // With --release, the supertypes from the JDK are the same on every version of Java.
      JavacTask task = (JavacTask) compiler.getTask(null, files, null,
        List.of("--release", "17", "-proc:none", "-classpath", classPath), null, null);
      PublicApi api = new PublicApi(new TreeMap<>());
      for (Artifact artifact : artifacts) {
        for (String name : artifact.topLevelTypes()) {
          api.add(task, artifact.name(), task.getElements().getTypeElement(name));
        }
      }
      return api;
    }
  }

  private void add(JavacTask task, String artifact, TypeElement type) {
    if (ApiType.isApi(type)) {
      types.put(type.toString(), new ApiType(task.getElements(), task.getTypes(), artifact, type));
      ElementFilter.typesIn(type.getEnclosedElements()).forEach(nested -> add(task, artifact, nested));
    }
  }

  String listing() {
    StringBuilder text = new StringBuilder();
    types.forEach((name, type) -> {
      text.append(name).append('\n');
      type.promises().forEach(promise -> text.append(INDENT).append(promise).append('\n'));
    });
    return text.toString();
  }

  /** Returns one sentence for each promise of the listing that these classes break. */
  List<String> breaksOf(String listing) {
    List<String> broken = new ArrayList<>();
    parse(listing).forEach((name, promises) -> {
      ApiType now = types.get(name);
      if (now == null) {
        broken.add(name + " is gone, or is not public any more");
        return;
      }
      promises.stream().filter(promise -> !now.keeps(promise))
        .forEach(promise -> broken.add(name + " has lost or changed: " + promise));
      if (promises.contains(ApiType.IMPLEMENTED)) {
        Set<String> known = Set.copyOf(promises);
        now.promises().stream().filter(promise -> promise.contains(" abstract ") && !known.contains(promise))
          .forEach(method -> broken.add(name + " now requires of its implementations: " + method));
      }
    });
    return broken;
  }

  /**
   * Returns the enum constants and sealed subtypes that were added since the listing. An older {@code switch} would not
   * cover them.
   */
  List<String> casesBeyond(String listing) {
    List<String> added = new ArrayList<>();
    parse(listing).forEach((name, promises) -> {
      if (types.containsKey(name) && promises.stream().anyMatch(CLOSED)) {
        types.get(name).cases().stream().filter(each -> !promises.contains(each))
          .forEach(each -> added.add(name + " is closed, but has a new case: " + each));
      }
    });
    return added;
  }

  private static Map<String, List<String>> parse(String listing) {
    Map<String, List<String>> promises = new TreeMap<>();
    List<String> ofType = new ArrayList<>();
    for (String line : listing.lines().filter(each -> !each.isBlank() && !each.startsWith("#")).toList()) {
      if (line.startsWith(INDENT)) {
        ofType.add(line.strip());
      } else {
        ofType = promises.computeIfAbsent(line, name -> new ArrayList<>());
      }
    }
    return promises;
  }
}
